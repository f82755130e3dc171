package conclave.recipes;

import conclave.client.ClientRuntime;
import conclave.client.ConclaveClient;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/**
 * A queue whose items become available at a given time, the earliest first.
 *
 * <p><b>Guarantee.</b> Same as {@link Queue}. No item is handed out before its time by the
 * consumer's clock, which must agree with the producer's.
 *
 * <p><b>Layout.</b> Same as Curator's DistributedDelayQueue without a lock path: persistent
 * sequential children {@code queue-|TIME|}, where TIME is in hexadecimal milliseconds since 1970. A
 * znode into which Curator has put several items is taken as a whole. Thread-safe. Futures complete
 * on the client's thread.
 */
public final class DelayQueue extends ItemQueue {
  private static final char SEPARATOR = '|';

  private record Format(ClientRuntime runtime) implements ItemFormat {
    @Override
    public String prefix(String name) {
      int end = name.lastIndexOf(SEPARATOR);
      return end < 0 ? ItemCodec.PREFIX : name.substring(0, end + 1);
    }

    @Override
    public int compareUrgency(String name, String other) {
      return Long.compare(dueMs(name), dueMs(other));
    }

    @Override
    public long delayMs(String name) {
      return dueMs(name) - runtime.currentTimeMs();
    }
  }

  public DelayQueue(ConclaveClient client, String path) {
    super(client, path, new Format(client.runtime()));
  }

  /** Adds an item that can be taken from that time on; completes when it is stored. */
  public CompletableFuture<Void> offer(byte[] item, Instant due) {
    long ms = due.toEpochMilli();
    if (ms <= 0) {
      throw new IllegalArgumentException("due=" + due + ", but must not be before 1970");
    }
    return add(prefix(ms), item);
  }

  static String prefix(long dueMs) {
    return ItemCodec.PREFIX + SEPARATOR + String.format(Locale.ROOT, "%08X", dueMs) + SEPARATOR;
  }

  /** The time in a name; 0 if there is none, since Curator also takes such an item immediately. */
  static long dueMs(String name) {
    int end = name.lastIndexOf(SEPARATOR);
    int begin = end <= 0 ? -1 : name.lastIndexOf(SEPARATOR, end - 1);
    if (begin <= 0) {
      return 0;
    }
    try {
      return Long.parseLong(name.substring(begin + 1, end), 16);
    } catch (NumberFormatException e) {
      return 0;
    }
  }
}
