package conclave.harness;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;

/** Measures the heap of this JVM, for tests that look for leaks. */
public final class Heap {
  private Heap() {}

  /**
   * The size of all reachable objects. It is taken at the end of a collection, because each
   * thread's next allocation buffer counts as used.
   */
  public static long liveBytes() {
    long least = Long.MAX_VALUE;
    // The serial collector compacts completely only every fourth time.
    for (int i = 0; i < 4; i++) {
      System.gc();
      long bytes =
          ManagementFactory.getMemoryPoolMXBeans().stream()
              .filter(pool -> pool.getType() == MemoryType.HEAP)
              .mapToLong(pool -> pool.getCollectionUsage().getUsed())
              .sum();
      least = Math.min(least, bytes);
    }
    return least;
  }
}
