package conclave.recipes;

import conclave.client.ConclaveClient;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/**
 * A queue whose items have a priority: lower numbers come first, and equal ones in the order of the
 * offers.
 *
 * <p><b>Guarantee.</b> Same as {@link Queue}. A consumer takes the most urgent item that it knows
 * when it sends the request. An item that arrives at the same moment may have to wait for the next
 * call. Several consumers take items of the same priority roughly in order.
 *
 * <p><b>Layout.</b> Same as Curator's DistributedPriorityQueue without a lock path: persistent
 * sequential children {@code queue-} with {@code 1}, or {@code 0} for a negative priority, and the
 * priority as 8 hexadecimal digits. A znode into which Curator has put several items is taken as a
 * whole. Thread-safe. Futures complete on the client's thread.
 */
public final class PriorityQueue extends ItemQueue {
  private static final int PREFIX_LENGTH = ItemCodec.PREFIX.length() + 1 + 8;

  private static final class Format implements ItemFormat {
    @Override
    public String prefix(String name) {
      return name.substring(0, Math.min(PREFIX_LENGTH, name.length()));
    }

    @Override
    public int compareUrgency(String name, String other) {
      return prefix(name).compareTo(prefix(other));
    }

    @Override
    public boolean mayOvertake(String name, String first) {
      return compareUrgency(name, first) == 0;
    }
  }

  public PriorityQueue(ConclaveClient client, String path) {
    super(client, path, new Format());
  }

  /**
   * Adds an item; completes when it is stored.
   *
   * @param priority lower ones come first
   */
  public CompletableFuture<Void> offer(byte[] item, int priority) {
    return add(prefix(priority), item);
  }

  /**
   * Digits sort like numbers of the same sign; the digit before them puts negative numbers first.
   */
  static String prefix(int priority) {
    String sign = priority >= 0 ? "1" : "0";
    return ItemCodec.PREFIX + sign + String.format(Locale.ROOT, "%08X", priority);
  }
}
