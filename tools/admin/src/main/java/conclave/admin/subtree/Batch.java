package conclave.admin.subtree;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;

/** Collects the writes of one transaction, up to a size that the servers accept. */
final class Batch {
  /** Every server is assumed to accept a request of this size. */
  static final int LEAST_BYTES = 1 << 10;

  private static final List<Integer> LIMITS_BYTES = List.of(128 << 10, 16 << 10);

  private final TreeSession session;
  private final List<Write> writes = new ArrayList<>();
  private long bytes = Write.OVERHEAD_BYTES;

  Batch(TreeSession session) {
    this.session = session;
  }

  /** Whether the servers accept a request with only this write. */
  static boolean fitsAlone(TreeSession session, Write write) {
    return session.accepts(Write.requestBytes(List.of(write)) + chrootBytes(session));
  }

  private static int chrootBytes(TreeSession session) {
    return session.chroot().getBytes(UTF_8).length;
  }

  /** Whether the batch is empty, or stays within its limit with these writes. */
  boolean hasRoomFor(Write... more) {
    long total = bytes;
    for (Write write : more) {
      total += write.bytes() + chrootBytes(session);
    }
    return writes.isEmpty() || total <= LEAST_BYTES || total <= limitBytes();
  }

  private int limitBytes() {
    return LIMITS_BYTES.stream().filter(session::accepts).findFirst().orElse(LEAST_BYTES);
  }

  void add(Write write) {
    writes.add(write);
    bytes += write.bytes() + chrootBytes(session);
  }

  int size() {
    return writes.size();
  }

  /** Returns the writes, and empties the batch. */
  List<Write> take() {
    List<Write> taken = List.copyOf(writes);
    writes.clear();
    bytes = Write.OVERHEAD_BYTES;
    return taken;
  }
}
