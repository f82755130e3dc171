package conclave.etcd.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A message with one field whose items are made only while they are encoded. Belongs to one event
 * loop.
 */
public final class LazyMessage {
  private final Message rest;
  private final FieldDescriptor field;
  private final List<?> items;
  private long sizeBytes = -1;

  /**
   * @param rest the other fields
   * @param items messages, lazy messages, strings or byte strings; exactly one unless the field is
   *     repeated
   */
  public LazyMessage(Message rest, int fieldNumber, List<?> items) {
    this.rest = rest;
    this.field = rest.getDescriptorForType().findFieldByNumber(fieldNumber);
    this.items = items;
  }

  /** The fields that are set, in the order of their numbers. */
  Map<FieldDescriptor, Object> fields() {
    Map<FieldDescriptor, Object> fields = new TreeMap<>(rest.getAllFields());
    if (!items.isEmpty()) {
      fields.put(field, field.isRepeated() ? items : items.get(0));
    }
    return fields;
  }

  /** The number of items, including those of nested lazy messages. */
  public long itemCount() {
    return items.isEmpty() || !(items.get(0) instanceof LazyMessage)
        ? items.size()
        : items.stream().mapToLong(item -> ((LazyMessage) item).itemCount()).sum();
  }

  /** The length in protobuf's encoding. Counting stops beyond protobuf's limit of 2 GiB. */
  private long sizeBytes() {
    if (sizeBytes < 0) {
      sizeBytes = rest.getSerializedSize();
      int tagBytes = CodedOutputStream.computeTagSize(field.getNumber());
      for (Iterator<?> all = items.iterator(); all.hasNext() && sizeBytes <= Integer.MAX_VALUE; ) {
        Object item = all.next();
        long bytes =
            item instanceof String text ? ByteString.copyFromUtf8(text).size() : sizeBytes(item);
        sizeBytes += tagBytes + CodedOutputStream.computeUInt64SizeNoTag(bytes) + bytes;
      }
    }
    return sizeBytes;
  }

  /** The encoded length of a message, a lazy message or a byte string; 0 for other values. */
  public static long sizeBytes(Object value) {
    if (value instanceof Message message) {
      return message.getSerializedSize();
    }
    if (value instanceof LazyMessage lazy) {
      return lazy.sizeBytes();
    }
    return value instanceof ByteString bytes ? bytes.size() : 0;
  }
}
