package conclave.admin.subtree;

import conclave.admin.memory.Memory;

/** The part of a {@link Memory} that one buffer has. Thread-safe. */
final class Share implements AutoCloseable {
  private static final long MOST_BYTES = 4 << 20;
  private static final int DIVISOR = 16;

  private final Memory memory;
  private final long mostBytes;
  private long bytes;
  private boolean isClosed;

  Share(Memory memory) {
    this.memory = memory;
    this.mostBytes = Math.min(MOST_BYTES, memory.limitBytes() / DIVISOR);
  }

  /** Takes more memory if it is free, and if the share then is within its limit. */
  synchronized boolean tryAdd(long moreBytes) {
    boolean fits = !isClosed && bytes + moreBytes <= mostBytes && memory.tryReserve(moreBytes);
    bytes += fits ? moreBytes : 0;
    return fits;
  }

  /** Takes memory without which the job can't continue. */
  synchronized void add(long moreBytes) {
    if (!isClosed) {
      memory.reserve(moreBytes);
      bytes += moreBytes;
    }
  }

  synchronized void remove(long fewerBytes) {
    if (!isClosed) {
      memory.release(fewerBytes);
      bytes -= fewerBytes;
    }
  }

  @Override
  public synchronized void close() {
    remove(bytes);
    isClosed = true;
  }
}
