package conclave.cli;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Collects garbage whenever the heap has grown by half. A replay leaves each replaced value in the
 * old generation, and the JVM would fill a quarter of the machine's memory before it collects that.
 */
final class HeapTrimmer {
  private static final long LEAST_GROWTH_BYTES = 96 << 20;
  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private HeapTrimmer() {}

  /**
   * Starts a thread if {@code bin/conclave} asks for it, which also keeps the young generation
   * small.
   */
  static void startIfWanted() {
    if (Boolean.getBoolean("conclave.trimHeap")) {
      Thread.ofPlatform().daemon().name("conclave-heap").start(HeapTrimmer::run);
    }
  }

  private static void run() {
    long liveBytes = 0;
    while (true) {
      LockSupport.parkNanos(INTERVAL_NANOS);
      if (usedBytes() > liveBytes + liveBytes / 2 + LEAST_GROWTH_BYTES) {
        System.gc();
        liveBytes = usedBytes();
      }
    }
  }

  private static long usedBytes() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
