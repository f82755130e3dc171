package conclave.harness;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Measures the CPU time of this JVM without its compilers and collectors, for ratios in tests. */
public final class CpuTime {
  /** Linux reports a process's time in steps of 10 ms. */
  private static final long RESOLUTION_NANOS = 20_000_000;

  private static final String JVM_THREADS = "(?s)(C[12] Compiler|GC Thread|G1 |VM Thread).*";

  /** Work to measure, on any threads. */
  public interface Work {
    void run() throws Exception;
  }

  private CpuTime() {}

  /** Returns the time that a piece of work takes, rounded up so that it can be a divisor. */
  public static long nanosOf(Work work) throws Exception {
    Map<String, Long> before = jvmThreads();
    long nanos = -processNanos();
    work.run();
    nanos += processNanos();
    for (var thread : jvmThreads().entrySet()) {
      nanos -= thread.getValue() - before.getOrDefault(thread.getKey(), 0L);
    }
    return Math.max(0, nanos) + RESOLUTION_NANOS;
  }

  /** Returns how many times the CPU of {@code usual} another piece of work takes. */
  public static double ratio(Work larger, Work usual) throws Exception {
    usual.run();
    long usualNanos = nanosOf(usual);
    return (double) nanosOf(larger) / usualNanos;
  }

  private static long processNanos() {
    return ProcessHandle.current().info().totalCpuDuration().map(Duration::toNanos).orElseThrow();
  }

  private static Map<String, Long> jvmThreads() {
    Map<String, Long> nanos = new HashMap<>();
    for (File task : Objects.requireNonNull(new File("/proc/self/task").listFiles())) {
      try {
        if (Files.readString(task.toPath().resolve("comm")).matches(JVM_THREADS)) {
          String times = Files.readString(task.toPath().resolve("schedstat"));
          nanos.put(task.getName(), Long.parseLong(times.substring(0, times.indexOf(' '))));
        }
      } catch (IOException ended) {
        // The thread has ended since it was listed.
      }
    }
    return nanos;
  }
}
