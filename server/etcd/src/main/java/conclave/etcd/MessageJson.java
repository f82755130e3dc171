package conclave.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import conclave.etcd.JsonInput.MalformedJsonException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Messages as JSON, in etcd's form: fields have their names in the protocol, 64-bit numbers are
 * strings, bytes are in base64, and default values are left out.
 */
final class MessageJson {
  private MessageJson() {}

  // --- reading

  /** Reads one object. Fields that the message doesn't have are skipped. */
  static void read(JsonInput in, Message.Builder message) {
    in.open('{');
    for (boolean isFirst = true; in.next('}', isFirst); isFirst = false) {
      FieldDescriptor field = field(message, in.string());
      in.expect(':');
      if (field == null) {
        in.skipValue();
      } else if (in.peek() == 'n') {
        in.literal();
      } else if (field.isRepeated()) {
        in.open('[');
        for (boolean isFirstItem = true; in.next(']', isFirstItem); isFirstItem = false) {
          message.addRepeatedField(field, value(in, message, field));
        }
      } else {
        message.setField(field, value(in, message, field));
      }
    }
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

  private static Object value(JsonInput in, Message.Builder message, FieldDescriptor field) {
    if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      Message.Builder nested = message.newBuilderForField(field);
      read(in, nested);
      return nested.build();
    }
    boolean isText = in.peek() == '"';
    String text = isText ? in.string() : in.literal();
    return switch (field.getType()) {
      case BYTES -> bytes(text);
      case STRING -> text;
      case BOOL -> bool(text);
      case ENUM -> enumValue(field, text);
      case INT64 -> number(text, false);
      case UINT64 -> number(text, true);
      case UINT32 -> (int) number(text, false);
      default -> throw new IllegalStateException("type of " + field.getFullName());
    };
  }

  private static ByteString bytes(String base64) {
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

  // --- writing

  static void write(Message message, StringBuilder out) {
    out.append('{');
    String separator = "";
    for (Map.Entry<FieldDescriptor, Object> entry : message.getAllFields().entrySet()) {
      FieldDescriptor field = entry.getKey();
      out.append(separator).append('"').append(field.getName()).append("\":");
      separator = ",";
      if (field.isRepeated()) {
        String itemSeparator = "[";
        for (Object item : (List<?>) entry.getValue()) {
          out.append(itemSeparator);
          itemSeparator = ",";
          write(field, item, out);
        }
        out.append(']');
      } else {
        write(field, entry.getValue(), out);
      }
    }
    out.append('}');
  }

  private static void write(FieldDescriptor field, Object value, StringBuilder out) {
    switch (field.getType()) {
      case MESSAGE -> write((Message) value, out);
      case BYTES -> {
        byte[] bytes = ((ByteString) value).toByteArray();
        out.append('"').append(Base64.getEncoder().encodeToString(bytes)).append('"');
      }
      case STRING -> writeText((String) value, out);
      case ENUM -> out.append('"').append(((EnumValueDescriptor) value).getName()).append('"');
      case INT64 -> out.append('"').append(value).append('"');
      case UINT64 -> out.append('"').append(Long.toUnsignedString((Long) value)).append('"');
      case UINT32 -> out.append(Integer.toUnsignedString((Integer) value));
      default -> out.append(value);
    }
  }

  static void writeText(String text, StringBuilder out) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        out.append('\\').append(c);
      } else if (c < ' ') {
        out.append(String.format("\\u%04x", (int) c));
      } else {
        out.append(c);
      }
    }
    out.append('"');
  }
}
