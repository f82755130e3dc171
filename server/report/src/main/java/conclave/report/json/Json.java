package conclave.report.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.Reader;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.SerializableString;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.io.SerializedString;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.core.util.Separators;
import tools.jackson.jr.ob.JSON;

/**
 * Writes and reads JSON. Thread-safe.
 *
 * <p>A record is an object with its components in their order. An enum is its name in lower case,
 * bytes are base64, and a value of an unknown class is its text.
 *
 * <p>Reading skips unknown members. A missing number is 0, a missing flag false, and missing lists,
 * maps and bytes are empty. Any other component must be present, unless it is {@link Nullable}.
 */
public final class Json {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .characterEscapes(new ControlEscapes())
          .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE, JsonWriteFeature.ESCAPE_FORWARD_SLASHES)
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          // Otherwise clients could fill a table that all parsers share with unknown names.
          .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .build();

  private static final JSON JR =
      JSON.builder(FACTORY)
          .enable(JSON.Feature.WRITE_NULL_PROPERTIES, JSON.Feature.ACCEPT_CASE_INSENSITIVE_ENUMS)
          .disable(
              JSON.Feature.HANDLE_JAVA_BEANS,
              JSON.Feature.FLUSH_AFTER_WRITE_VALUE,
              JSON.Feature.FAIL_ON_DUPLICATE_MAP_KEYS,
              JSON.Feature.USE_DEFERRED_MAPS)
          .register(new RecordMapping())
          .build();

  private static final Pattern EXPECTED =
      Pattern.compile("\\b(?:was expecting|expected) (\\w[\\w -]*\\w)");

  /** The objects of a parsed value. */
  private static final int VALUE_BYTES = 120;

  /** The limit of {@link #stream} for an item and the members together. */
  private static final int MOST_TOKENS = 1_000_000;

  private Json() {}

  /** Estimates the memory that {@link #parse} adds to the text's length. */
  public static long bytesOfValues(String json) {
    long values = 0;
    boolean isInString = false;
    for (int i = 0; i < json.length(); i++) {
      switch (json.charAt(i)) {
        case '\\' -> i++;
        case '"' -> isInString = !isInString;
        case ',', '{', '[' -> values += isInString ? 0 : 1;
        default -> {}
      }
    }
    return VALUE_BYTES * values;
  }

  /** Writes a value in one line. */
  public static String line(@Nullable Object value) {
    return new String(bytes(value), UTF_8);
  }

  /** Writes a value in one line of UTF-8, in which half a surrogate pair is an escape. */
  public static byte[] bytes(@Nullable Object value) {
    // JR.asBytes doesn't return its buffers to the pool, which costs 16 KB for each call.
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    JR.write(value, out);
    return out.toByteArray();
  }

  /** Writes a value with a line for each member and item, indented. */
  public static String pretty(@Nullable Object value) {
    DefaultIndenter lines = new DefaultIndenter("  ", "\n");
    Separators separators =
        Separators.createDefaultInstance()
            .withObjectNameValueSpacing(Separators.Spacing.AFTER)
            .withObjectEmptySeparator("")
            .withArrayEmptySeparator("");
    DefaultPrettyPrinter layout =
        new DefaultPrettyPrinter(separators).withObjectIndenter(lines).withArrayIndenter(lines);
    return new String(JR.with(layout).asBytes(value), UTF_8);
  }

  /** Adds a value to a text that the caller lays out. */
  public static void write(Object value, JsonGenerator out) {
    JR.write(value, out);
  }

  /** Returns the members of a record by their names in JSON. The values aren't converted. */
  public static Map<String, @Nullable Object> members(Record record) {
    return RecordMapping.members(record);
  }

  /**
   * Reads a record, or a {@link Map} with values as for {@link #parse}.
   *
   * @throws IllegalArgumentException with the line and the column of an error
   */
  public static <T> T read(byte[] json, Class<T> type) {
    return whole(
        JR.createParser(json),
        in -> present(type == Map.class ? type.cast(JR.mapFrom(in)) : JR.beanFrom(type, in)));
  }

  /**
   * Reads any value as maps, lists, strings, numbers and flags. Of two members with one name, the
   * last one counts.
   *
   * @throws IllegalArgumentException with the line and the column of an error
   */
  public static @Nullable Object parse(String json) {
    return whole(JR.createParser(json), in -> Optional.ofNullable(JR.anyFrom(in))).orElse(null);
  }

  /** Does the same, and refuses any value but an object. */
  public static Map<?, ?> parseObject(String json) {
    if (parse(json) instanceof Map<?, ?> object) {
      return object;
    }
    throw new IllegalArgumentException("it is not a JSON object");
  }

  /**
   * Reads an object of any size and layout, and passes on the items of one of its arrays as they
   * arrive. Values are as for {@link #parse}.
   *
   * @param depth the most levels of brackets. Beyond them, an item lacks its end, and would take in
   *     all later ones
   * @param members receives each member as it arrives: that array as an empty one, and other arrays
   *     and objects as null
   * @param reserve gets the memory of the largest item and of the members as they grow, beside that
   *     of their text; it may throw
   * @throws IllegalArgumentException with the line and the column of an error
   */
  public static void stream(
      Reader json,
      int depth,
      String array,
      Map<String, @Nullable Object> members,
      Consumer<@Nullable Object> items,
      LongConsumer reserve)
      throws IOException {
    StreamReadConstraints limits =
        FACTORY.streamReadConstraints().rebuild().maxNestingDepth(depth).build();
    JsonFactory factory = FACTORY.rebuild().streamReadConstraints(limits).build();
    TokenCounter counter =
        new TokenCounter(factory.createParser(ObjectReadContext.empty(), json), reserve);
    try {
      whole(
          counter,
          in -> {
            if (!in.isExpectedStartObjectToken()) {
              throw new IllegalArgumentException("it is not a JSON object");
            }
            for (String name = in.nextName(); name != null; name = in.nextName()) {
              if (in.nextToken() == JsonToken.START_ARRAY && name.equals(array)) {
                members.put(name, List.of());
                int ofMembers = counter.tokens;
                while (in.nextToken() != JsonToken.END_ARRAY) {
                  items.accept(JR.anyFrom(in));
                  counter.tokens = ofMembers;
                }
              } else {
                members.put(name, in.currentToken().isScalarValue() ? JR.anyFrom(in) : null);
                in.skipChildren();
              }
            }
            return members;
          });
    } catch (JacksonIOException e) {
      throw e.getCause();
    }
  }

  private static <T> T whole(JsonParser in, Function<JsonParser, T> reader) {
    try {
      if (in.nextToken() == null) {
        throw new IllegalArgumentException("it is empty");
      }
      T value = reader.apply(in);
      if (in.nextToken() != null) {
        throw new StreamReadException(in, "was expecting the end of the text");
      }
      return value;
    } catch (JacksonIOException e) {
      throw e;
    } catch (JacksonException e) {
      TokenStreamLocation at = Objects.requireNonNullElse(e.getLocation(), in.currentLocation());
      throw new IllegalArgumentException(
          "line %s, column %s: %s".formatted(at.getLineNr(), at.getColumnNr(), reason(e)), e);
    } finally {
      in.close();
    }
  }

  /** Jackson's own messages name its settings, and quote the text, which may be a password. */
  private static String reason(JacksonException e) {
    if (e.getCause() instanceof RecordMapping.MissingMemberException missing) {
      return String.valueOf(missing.getMessage());
    }
    Matcher expected = EXPECTED.matcher(e.getOriginalMessage());
    return switch (e) {
      case UnexpectedEndOfInputException _ -> "it is incomplete";
      case StreamConstraintsException _ ->
          "too many brackets are open, or a name or number is too long";
      case StreamReadException _ ->
          expected.find() ? "expected " + expected.group(1) : "this is not valid JSON";
      default -> "this value is not valid here";
    };
  }

  private static <T> T present(@Nullable T value) {
    if (value == null) {
      throw new IllegalArgumentException("it is not a JSON object");
    }
    return value;
  }

  /** Counts the tokens whose values are in memory. */
  private static final class TokenCounter extends JsonParserDelegate {
    private final LongConsumer reserve;
    private int tokens;
    private int reserved;

    TokenCounter(JsonParser in, LongConsumer reserve) {
      super(in);
      this.reserve = reserve;
    }

    @Override
    public JsonToken nextToken() {
      if (++tokens > MOST_TOKENS) {
        throw new StreamReadException(
            this, "expected at most " + MOST_TOKENS + " values in an item");
      }
      if (tokens > reserved) {
        reserved++;
        reserve.accept(VALUE_BYTES);
      }
      return super.nextToken();
    }

    @Override
    public @Nullable String nextName() {
      return nextToken() == JsonToken.PROPERTY_NAME ? currentName() : null;
    }
  }

  /** Terminals act on DEL and on the C1 controls, which JSON allows in strings. */
  private static final class ControlEscapes extends CharacterEscapes {
    private static final long serialVersionUID = 1;

    @Override
    public int[] getEscapeCodesForAscii() {
      int[] codes = standardAsciiEscapesForJSON();
      codes[0x7f] = ESCAPE_STANDARD;
      return codes;
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int c) {
      return c <= 0x9f ? new SerializedString("\\u00" + Integer.toHexString(c)) : null;
    }
  }
}
