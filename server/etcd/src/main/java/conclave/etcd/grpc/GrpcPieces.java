package conclave.etcd.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import conclave.etcd.rpc.LazyMessage;
import conclave.etcd.rpc.PieceEncoder;
import java.io.IOException;

/** Encodes a message in pieces, in protobuf's format after gRPC's prefix. */
final class GrpcPieces extends PieceEncoder {
  private final CodedOutputStream out = CodedOutputStream.newInstance(piece);

  GrpcPieces(Object message) {
    super(message);
  }

  @Override
  protected void begin(Object message) throws IOException {
    out.writeRawByte(0);
    // gRPC's length is big endian, protobuf's numbers are little endian.
    out.writeFixed32NoTag(Integer.reverseBytes(Math.toIntExact(LazyMessage.sizeBytes(message))));
  }

  @Override
  protected void writeValue(FieldDescriptor field, Object value) throws IOException {
    int number = field.getNumber();
    switch (field.getType()) {
      case MESSAGE -> out.writeMessage(number, (Message) value);
      case BYTES -> out.writeBytes(number, (ByteString) value);
      case STRING -> out.writeString(number, (String) value);
      case BOOL -> out.writeBool(number, (Boolean) value);
      case ENUM -> out.writeEnum(number, ((EnumValueDescriptor) value).getNumber());
      case INT32, INT64, UINT64 -> out.writeInt64(number, ((Number) value).longValue());
      case UINT32 -> out.writeUInt32(number, (Integer) value);
      default -> throw new IllegalStateException("type of " + field.getFullName());
    }
  }

  @Override
  protected void beginValue(FieldDescriptor field, Object value) throws IOException {
    out.writeTag(field.getNumber(), WireFormat.WIRETYPE_LENGTH_DELIMITED);
    out.writeUInt64NoTag(LazyMessage.sizeBytes(value));
  }

  @Override
  protected void writeSlice(ByteString slice) throws IOException {
    out.writeRawBytes(slice);
  }

  @Override
  protected void flush() throws IOException {
    out.flush();
  }
}
