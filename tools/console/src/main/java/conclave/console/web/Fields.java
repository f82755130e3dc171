package conclave.console.web;

import conclave.admin.text.DataJson;
import conclave.report.json.Json;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A JSON object. A member of the wrong type is a {@link Problem} that names it. */
public record Fields(Map<?, ?> members) {
  public static final Fields NONE = new Fields(Map.of());

  public static Fields parse(String json) {
    try {
      return of(Json.parse(json), "The body");
    } catch (IllegalArgumentException e) {
      throw Kind.BAD_REQUEST.because("The body is not JSON: " + e.getMessage() + ".");
    }
  }

  private static Fields of(@Nullable Object value, String name) {
    if (value instanceof Map<?, ?> map) {
      return new Fields(map);
    }
    throw wrong(name, "a JSON object");
  }

  static Problem wrong(String name, String expected) {
    return Kind.BAD_REQUEST.because(name + " must be " + expected + ".");
  }

  /** Refuses other members, so that a misspelt condition isn't ignored. */
  public Fields only(String... allowed) {
    for (String name : names()) {
      if (!List.of(allowed).contains(name)) {
        throw Kind.BAD_REQUEST.because(
            "Unknown member " + name + "; use " + String.join(", ", allowed) + ".");
      }
    }
    return this;
  }

  public List<String> names() {
    return members.keySet().stream().map(String::valueOf).toList();
  }

  public boolean has(String name) {
    return members.get(name) != null;
  }

  public String text(String name) {
    if (members.get(name) instanceof String text) {
      return text;
    }
    throw wrong(name, "a string");
  }

  public String text(String name, String otherwise) {
    return has(name) ? text(name) : otherwise;
  }

  public boolean isTrue(String name) {
    return Boolean.TRUE.equals(members.get(name));
  }

  /** Returns a whole number, which may be in a string; 0 if the member is missing. */
  public long number(String name) {
    return number(name, 0, Long.MIN_VALUE, Long.MAX_VALUE);
  }

  public long number(String name, long otherwise, long least, long most) {
    if (!has(name)) {
      return otherwise;
    }
    try {
      long number = Long.parseLong(String.valueOf(members.get(name)));
      if (number >= least && number <= most) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Reported below, with the range.
    }
    throw wrong(name, "a whole number from " + least + " to " + most);
  }

  /** Returns a number in the format of {@link Replies#hex}. */
  public long hex(String name) {
    if (!text(name).matches("0x\\p{XDigit}{1,16}")) {
      throw wrong(name, "hexadecimal, such as 0x1f");
    }
    return Long.parseUnsignedLong(text(name).substring(2), 16);
  }

  /** Returns the constant whose {@link Replies#word} the member is. */
  public <E extends Enum<E>> E choice(String name, E otherwise) {
    List<E> all = List.of(otherwise.getDeclaringClass().getEnumConstants());
    if (!has(name)) {
      return otherwise;
    }
    List<String> words = all.stream().map(Replies::word).toList();
    int index = words.indexOf(text(name));
    if (index < 0) {
      throw wrong(name, "one of " + String.join(", ", words));
    }
    return all.get(index);
  }

  /** Decodes a member; a missing one is empty. */
  public byte[] base64(String name) {
    try {
      return Base64.getDecoder().decode(text(name, ""));
    } catch (IllegalArgumentException e) {
      throw wrong(name, "base64");
    }
  }

  /** Returns the bytes of {@code data} or {@code dataBase64}; null without both. */
  public byte @Nullable [] data() {
    if (!has("data")) {
      return has("dataBase64") ? base64("dataBase64") : null;
    }
    byte[] data = DataJson.bytes(text("data"));
    if (has("dataBase64") || data == null) {
      throw wrong("data", "valid Unicode, and not be combined with dataBase64");
    }
    return data;
  }

  /** Returns an object; a missing one is empty. */
  public Fields object(String name) {
    return has(name) ? of(members.get(name), name) : NONE;
  }

  /** Returns an array; a missing one is empty. */
  public List<?> list(String name) {
    if (members.get(name) instanceof List<?> list) {
      return list;
    }
    if (has(name)) {
      throw wrong(name, "an array");
    }
    return List.of();
  }

  public List<Fields> objects(String name) {
    return list(name).stream().map(item -> of(item, "Each item of " + name)).toList();
  }
}
