package conclave.etcd.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import conclave.etcd.rpc.GrpcStatus;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/**
 * Writes messages as JSON, in etcd's form: fields have their names in the protocol, 64-bit numbers
 * are strings, bytes are in base64, and default values are left out.
 */
final class MessageJson {
  private static final JsonFactory FACTORY = new JsonFactory();

  /** Writes the members of an object. */
  private interface Members {
    void write(JsonGenerator out) throws IOException;
  }

  private MessageJson() {}

  /** The reply of a method without a stream. */
  static String reply(Message message) {
    return object(out -> writeFields(out, message), "");
  }

  /** The answer to a call that fails before its first reply. */
  static String error(GrpcStatus status) {
    return object(
        out -> {
          out.writeStringField("error", status.message());
          out.writeStringField("message", status.message());
          out.writeNumberField("code", status.code());
        },
        "");
  }

  /** A reply in a stream. */
  static String replyLine(Message message) {
    return object(
        out -> {
          out.writeObjectFieldStart("result");
          writeFields(out, message);
          out.writeEndObject();
        },
        "\n");
  }

  /** The end of a stream that fails. */
  static String errorLine(GrpcStatus status) {
    return object(
        out -> {
          out.writeObjectFieldStart("error");
          out.writeNumberField("grpc_code", status.code());
          out.writeNumberField("http_code", status.httpStatus().code());
          out.writeStringField("message", status.message());
          out.writeStringField("http_status", status.httpStatus().reasonPhrase());
          out.writeEndObject();
        },
        "\n");
  }

  static JsonGenerator generator(OutputStream to) {
    try {
      return FACTORY.createGenerator(to);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String object(Members members, String suffix) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(text)) {
      out.writeStartObject();
      members.write(out);
      out.writeEndObject();
      out.writeRaw(suffix);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  private static void writeFields(JsonGenerator out, Message message) throws IOException {
    for (Map.Entry<FieldDescriptor, Object> entry : message.getAllFields().entrySet()) {
      FieldDescriptor field = entry.getKey();
      out.writeFieldName(field.getName());
      if (field.isRepeated()) {
        out.writeStartArray();
        for (Object item : (List<?>) entry.getValue()) {
          writeValue(out, field, item);
        }
        out.writeEndArray();
      } else {
        writeValue(out, field, entry.getValue());
      }
    }
  }

  static void writeValue(JsonGenerator out, FieldDescriptor field, Object value)
      throws IOException {
    switch (field.getType()) {
      case MESSAGE -> {
        out.writeStartObject();
        writeFields(out, (Message) value);
        out.writeEndObject();
      }
      case BYTES -> out.writeBinary(((ByteString) value).toByteArray());
      case STRING, INT64 -> out.writeString(value.toString());
      case BOOL -> out.writeBoolean((Boolean) value);
      case ENUM -> out.writeString(((EnumValueDescriptor) value).getName());
      case UINT64 -> out.writeString(Long.toUnsignedString((Long) value));
      case UINT32 -> out.writeNumber(Integer.toUnsignedLong((Integer) value));
      default -> out.writeNumber(value.toString());
    }
  }
}
