package conclave.etcd.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import conclave.etcd.rpc.RpcMethod;
import conclave.keyspace.Refusal;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/** Reads messages from JSON in the form of {@link MessageJson}, one object after the other. */
final class MessageReader implements AutoCloseable {
  /** Values inside of each other: each message can be an object in an array. */
  private static final int MAX_DEPTH = 2 * RpcMethod.MAX_DEPTH;

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
          // Otherwise clients could fill a table that all parsers share with unknown names.
          .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .build();

  /** The text isn't JSON, or doesn't fit the message. */
  static final class MalformedJsonException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MalformedJsonException(String message) {
      super(message, null, false, false);
    }
  }

  private final JsonParser in;

  MessageReader(String text) {
    in = FACTORY.createParser(ObjectReadContext.empty(), text);
  }

  /**
   * Reads the next object. Fields that the message doesn't have are skipped.
   *
   * @return false at the end of the text
   * @throws MalformedJsonException with the message for the client
   */
  boolean readNext(Message.Builder message) {
    try {
      if (in.nextToken() == null) {
        return false;
      }
      read(message, 0);
      return true;
    } catch (JacksonException e) {
      String why = e.getOriginalMessage();
      // etcd's text for a truncated request.
      throw new MalformedJsonException(
          why.startsWith("Unexpected end-of-input") ? "unexpected EOF" : why);
    }
  }

  private void read(Message.Builder message, int depth) {
    if (depth > RpcMethod.MAX_DEPTH) {
      throw new MalformedJsonException(Refusal.TOO_MANY_OPERATIONS.text());
    }
    expect(JsonToken.START_OBJECT);
    while (in.nextToken() == JsonToken.PROPERTY_NAME) {
      FieldDescriptor field = field(message, in.currentName());
      if (in.nextToken() == JsonToken.VALUE_NULL || field == null) {
        in.skipChildren();
      } else if (field.isRepeated()) {
        expect(JsonToken.START_ARRAY);
        while (in.nextToken() != JsonToken.END_ARRAY) {
          message.addRepeatedField(field, value(message, field, depth));
        }
      } else {
        message.setField(field, value(message, field, depth));
      }
    }
  }

  private void expect(JsonToken start) {
    if (!in.hasToken(start)) {
      throw unexpected("'" + start.asString() + "'");
    }
  }

  private MalformedJsonException unexpected(String wanted) {
    char first = in.hasToken(JsonToken.VALUE_STRING) ? '"' : in.getString().charAt(0);
    return new MalformedJsonException("invalid character '" + first + "' looking for " + wanted);
  }

  /** Finds a field by its name in the protocol, or by the same name in camel case. */
  private static @Nullable FieldDescriptor field(Message.Builder message, String name) {
    FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
    if (field != null) {
      return field;
    }
    for (FieldDescriptor other : message.getDescriptorForType().getFields()) {
      if (other.getJsonName().equals(name)) {
        return other;
      }
    }
    return null;
  }

  private Object value(Message.Builder message, FieldDescriptor field, int depth) {
    if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      Message.Builder nested = message.newBuilderForField(field);
      read(nested, depth + 1);
      return nested.build();
    }
    if (!in.currentToken().isScalarValue()) {
      throw unexpected("beginning of value");
    }
    String text = in.getString();
    return switch (field.getType()) {
      case BYTES -> bytes(text);
      // As in etcd, half a surrogate pair becomes the replacement character.
      case STRING -> text.replaceAll("\\p{Cs}", "\ufffd");
      case BOOL -> bool(text);
      case ENUM -> enumValue(field, text);
      case INT64 -> number(text, false);
      case UINT64 -> number(text, true);
      case UINT32 -> (int) number(text, false);
      default -> throw new IllegalStateException("type of " + field.getFullName());
    };
  }

  private static ByteString bytes(String text) {
    // Tools such as base64 fold their output, and etcd skips the line breaks.
    String base64 = text.replace("\n", "").replace("\r", "");
    try {
      // Java's decoder accepts a missing end, etcd doesn't.
      if (base64.length() % 4 == 0) {
        return ByteString.copyFrom(Base64.getDecoder().decode(base64));
      }
    } catch (IllegalArgumentException e) {
      throw new MalformedJsonException("illegal base64 data: " + e.getMessage());
    }
    throw new MalformedJsonException("illegal base64 data: the end is missing");
  }

  private static boolean bool(String text) {
    return switch (text) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new MalformedJsonException("not a bool: " + text);
    };
  }

  private static long number(String text, boolean isUnsigned) {
    try {
      return isUnsigned ? Long.parseUnsignedLong(text) : Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new MalformedJsonException("not an integer: " + text);
    }
  }

  private static EnumValueDescriptor enumValue(FieldDescriptor field, String text) {
    EnumValueDescriptor value = field.getEnumType().findValueByName(text);
    if (value != null) {
      return value;
    }
    if (text.isEmpty() || Character.isLetter(text.charAt(0))) {
      throw new MalformedJsonException(
          "unknown value \"" + text + "\" for enum " + field.getEnumType().getFullName());
    }
    return field.getEnumType().findValueByNumberCreatingIfUnknown((int) number(text, false));
  }

  /** Returns the parser's buffers to their pool. */
  @Override
  public void close() {
    in.close();
  }
}
