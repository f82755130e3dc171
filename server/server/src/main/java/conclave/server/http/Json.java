package conclave.server.http;

import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes JSON in the layout of ZooKeeper's AdminServer, because its clients may compare the text:
 * an object's members on separate lines, the items of an array on one line.
 *
 * <p>Maps become objects, other iterables arrays; numbers, booleans and null stay; everything else
 * becomes a string.
 */
final class Json {
  private final StringBuilder out = new StringBuilder();

  private Json() {}

  static String of(@Nullable Object value) {
    Json json = new Json();
    json.value(value, 0);
    return json.out.toString();
  }

  private void value(@Nullable Object value, int depth) {
    if (value == null || value instanceof Boolean || isFinite(value)) {
      out.append(value);
    } else if (value instanceof Map<?, ?> map) {
      object(map, depth);
    } else if (value instanceof Iterable<?> items) {
      array(items, depth);
    } else {
      string(String.valueOf(value));
    }
  }

  /** NaN and infinities have no JSON number, so they become strings. */
  private static boolean isFinite(Object value) {
    return value instanceof Number number && Double.isFinite(number.doubleValue());
  }

  private void object(Map<?, ?> members, int depth) {
    if (members.isEmpty()) {
      out.append("{ }");
      return;
    }
    String before = "{";
    for (Map.Entry<?, ?> member : members.entrySet()) {
      out.append(before);
      newLine(depth + 1);
      string(String.valueOf(member.getKey()));
      out.append(" : ");
      value(member.getValue(), depth + 1);
      before = ",";
    }
    newLine(depth);
    out.append('}');
  }

  private void array(Iterable<?> items, int depth) {
    out.append("[ ");
    for (Iterator<?> next = items.iterator(); next.hasNext(); ) {
      value(next.next(), depth);
      out.append(next.hasNext() ? ", " : " ");
    }
    out.append(']');
  }

  private void newLine(int depth) {
    out.append('\n').append("  ".repeat(depth));
  }

  private void string(String text) {
    out.append('"');
    for (int c : text.codePoints().toArray()) {
      switch (c) {
        case '"' -> out.append("\\\"");
        case '\\' -> out.append("\\\\");
        case '\n' -> out.append("\\n");
        case '\r' -> out.append("\\r");
        case '\t' -> out.append("\\t");
        default -> {
          // An unpaired surrogate can't be encoded as UTF-8.
          if (c < ' ' || Character.getType(c) == Character.SURROGATE) {
            out.append(String.format("\\u%04X", c));
          } else {
            out.appendCodePoint(c);
          }
        }
      }
    }
    out.append('"');
  }
}
