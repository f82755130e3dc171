package conclave.etcd.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Encodes a message of any size in pieces of about {@link #PIECE_BYTES}. It walks the message, and
 * a subclass supplies the format. Belongs to one event loop.
 */
public abstract class PieceEncoder {
  public static final int PIECE_BYTES = 64 << 10;

  /** Larger values are split. A multiple of 3, so that slices in base64 need no padding. */
  private static final int SLICE_BYTES = 3 << 12;

  private interface Step {
    void run() throws IOException;
  }

  /** The piece that is being encoded. */
  protected final ByteString.Output piece = ByteString.newOutput(SLICE_BYTES);

  /** The remaining work, as a stack. */
  private final ArrayDeque<Step> steps = new ArrayDeque<>();

  /**
   * @param message a {@link Message} or a {@link LazyMessage}
   */
  protected PieceEncoder(Object message) {
    steps.push(() -> {
      begin(message);
      steps.push(this::end);
      walkFields(fieldsOf(message));
    });
  }

  public final boolean hasNext() {
    return !steps.isEmpty();
  }

  /** Returns the next piece; the last one may be empty. */
  public final byte[] next() {
    try {
      while (hasNext() && piece.size() < PIECE_BYTES) {
        steps.pop().run();
      }
      flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    byte[] bytes = piece.toByteString().toByteArray();
    piece.reset();
    return bytes;
  }

  private static Iterator<Map.Entry<FieldDescriptor, Object>> fieldsOf(Object message) {
    Map<FieldDescriptor, Object> fields =
        message instanceof LazyMessage lazy ? lazy.fields() : ((Message) message).getAllFields();
    return fields.entrySet().iterator();
  }

  private void walkFields(Iterator<Map.Entry<FieldDescriptor, Object>> fields) throws IOException {
    if (fields.hasNext()) {
      Map.Entry<FieldDescriptor, Object> next = fields.next();
      FieldDescriptor field = next.getKey();
      List<?> values = field.isRepeated() ? (List<?>) next.getValue() : List.of(next.getValue());
      beginField(field);
      steps.push(() -> walkFields(fields));
      steps.push(() -> walkValues(field, values.iterator()));
    }
  }

  private void walkValues(FieldDescriptor field, Iterator<?> values) throws IOException {
    if (!values.hasNext()) {
      endField(field);
      return;
    }
    Object value = values.next();
    steps.push(() -> walkValues(field, values));
    if (!(value instanceof LazyMessage) && LazyMessage.sizeBytes(value) <= SLICE_BYTES) {
      writeValue(field, value);
      return;
    }
    beginValue(field, value);
    steps.push(() -> endValue(value));
    if (value instanceof ByteString bytes) {
      walkBytes(bytes);
    } else {
      walkFields(fieldsOf(value));
    }
  }

  private void walkBytes(ByteString bytes) throws IOException {
    writeSlice(bytes.substring(0, Math.min(SLICE_BYTES, bytes.size())));
    if (bytes.size() > SLICE_BYTES) {
      steps.push(() -> walkBytes(bytes.substring(SLICE_BYTES)));
    }
  }

  // --- the format

  protected abstract void begin(Object message) throws IOException;

  protected void end() throws IOException {}

  protected void beginField(FieldDescriptor field) throws IOException {}

  protected void endField(FieldDescriptor field) throws IOException {}

  /** Writes a small value whole. */
  protected abstract void writeValue(FieldDescriptor field, Object value) throws IOException;

  /** Begins a large value, whose fields or slices follow. */
  protected abstract void beginValue(FieldDescriptor field, Object value) throws IOException;

  protected void endValue(Object value) throws IOException {}

  protected abstract void writeSlice(ByteString slice) throws IOException;

  /** Writes buffered bytes to {@link #piece}. */
  protected abstract void flush() throws IOException;
}
