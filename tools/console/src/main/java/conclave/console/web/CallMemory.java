package conclave.console.web;

import conclave.admin.memory.Memory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one request, or of a part of its work. Handlers reserve what depends on stored data
 * before they allocate it. Everything is released with the answer. Thread-safe.
 */
public final class CallMemory implements Memory, AutoCloseable {
  /** Data passes through so many copies of its size on its way into JSON. */
  public static final int JSON_COPIES = 5;

  /** Needs no reservation, so that small requests succeed beside large ones. */
  private static final int FREE_BYTES = 64 << 10;

  private final SharedHeap heap;
  private final @Nullable CallMemory whole;
  private long bytes;
  private boolean isClosed;

  public CallMemory(SharedHeap heap) {
    this(heap, null);
  }

  private CallMemory(SharedHeap heap, @Nullable CallMemory whole) {
    this.heap = heap;
    this.whole = whole;
  }

  /** For work whose size doesn't depend on stored data. */
  public static CallMemory unlimited() {
    return new CallMemory(SharedHeap.UNLIMITED);
  }

  public static long bytesOf(String text) {
    return Memory.bytesOf(text);
  }

  public static long bytesOf(List<String> texts) {
    return texts.stream().mapToLong(CallMemory::bytesOf).sum();
  }

  /** Estimates the memory of children's paths, each of which repeats the parent's path. */
  public static long bytesOfPaths(String parent, List<String> names) {
    return bytesOf(names) + (long) names.size() * parent.length();
  }

  /** Returns a part that can be released earlier. */
  public CallMemory part() {
    return new CallMemory(heap, this);
  }

  @Override
  public long limitBytes() {
    return heap.limitBytes().getAsLong();
  }

  /** Reserves more memory, or ends the request with a {@link Problem}. */
  @Override
  public void reserve(long moreBytes) {
    if (!tryReserve(moreBytes, Long.MAX_VALUE)) {
      throw refusal(moreBytes);
    }
  }

  @Override
  public boolean tryReserve(long moreBytes) {
    return tryReserve(moreBytes, Long.MAX_VALUE);
  }

  /** Reserves more memory if it is free, and if this part then has at most {@code mostBytes}. */
  public synchronized boolean tryReserve(long moreBytes, long mostBytes) {
    if (isClosed || bytes + moreBytes > mostBytes) {
      return false;
    }
    long charged = charged(bytes + moreBytes) - charged(bytes);
    boolean fits =
        whole != null
            ? whole.tryReserve(moreBytes, Long.MAX_VALUE)
            : charged == 0 || heap.memory().take(charged);
    bytes += fits ? moreBytes : 0;
    return fits;
  }

  private static long charged(long bytes) {
    return Math.max(0, bytes - FREE_BYTES);
  }

  private synchronized Problem refusal(long moreBytes) {
    if (whole != null) {
      return whole.refusal(moreBytes);
    }
    return bytes + moreBytes > limitBytes()
        ? Kind.TOO_LARGE.because(
            "This needs more memory than the server has free for its console. Ask for less, or run conclave console.")
        : Kind.LIMIT.because("Other requests occupy the console's memory. Try again later.");
  }

  @Override
  public synchronized void release(long fewerBytes) {
    if (isClosed) {
      return;
    }
    if (whole != null) {
      whole.release(fewerBytes);
    } else {
      heap.memory().release(charged(bytes) - charged(bytes - fewerBytes));
    }
    bytes -= fewerBytes;
  }

  /** Releases everything. Reads that are still in flight can reserve no more. */
  @Override
  public synchronized void close() {
    release(bytes);
    isClosed = true;
  }
}
