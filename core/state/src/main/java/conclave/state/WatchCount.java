package conclave.state;

/**
 * The number of watches that several watchers have in one {@link WatchTable}, which changes it. Any
 * thread may read it; the value may be slightly out of date.
 */
public final class WatchCount {
  private int count;
  private long bytes;

  void add(int watches, long theirBytes) {
    count += watches;
    bytes += theirBytes;
  }

  /** Approximate memory of the watches, as if no two of them shared a path. */
  public long bytes() {
    return bytes;
  }

  public int count() {
    return count;
  }
}
