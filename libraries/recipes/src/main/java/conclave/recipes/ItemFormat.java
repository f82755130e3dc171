package conclave.recipes;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The names, order and encoding of the items in a kind of queue. The defaults are those of
 * Curator's DistributedQueue.
 */
interface ItemFormat {
  /** The name of an item's znode without its sequence number. */
  default String prefix(String name) {
    return ItemCodec.PREFIX;
  }

  /** Compares two items' urgency. Equally urgent items are taken by their sequence numbers. */
  default int compareUrgency(String name, String other) {
    return 0;
  }

  /** Whether a consumer that always loses the race for the first item may take this one instead. */
  default boolean mayOvertake(String name, String first) {
    return true;
  }

  /** The time until the item may be taken; 0 or less if it may be taken immediately. */
  default long delayMs(String name) {
    return 0;
  }

  default byte[] encode(List<byte[]> items) {
    return ItemCodec.encode(items);
  }

  /** The items of a znode; null if it has other data. */
  default @Nullable List<byte[]> decode(byte @Nullable [] data) {
    return ItemCodec.decode(data);
  }

  default boolean isItem(String name) {
    return SequenceNumber.isNumbered(name, prefix(name));
  }

  default Comparator<String> order() {
    Comparator<String> urgency = this::compareUrgency;
    return urgency.thenComparing(
        (name, other) -> SequenceNumber.compare(number(name), number(other)));
  }

  private int number(String name) {
    return SequenceNumber.of(name, prefix(name));
  }
}
