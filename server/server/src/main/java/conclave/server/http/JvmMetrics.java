package conclave.server.http;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Metrics of the JVM and its process, with the names of Prometheus's Java client. */
final class JvmMetrics {
  private static final Map<String, ToDoubleFunction<MemoryUsage>> PARTS =
      Map.of(
          "used", MemoryUsage::getUsed,
          "committed", MemoryUsage::getCommitted,
          "max", MemoryUsage::getMax,
          "init", MemoryUsage::getInit);

  private JvmMetrics() {}

  static void write(PrometheusText text) {
    process(text);
    collectors(text);
    memory(text);
    buffers(text);
    classes(text);
    threads(text);
    text.gauge(
        "jvm_info",
        1,
        "version",
        System.getProperty("java.runtime.version", "unknown"),
        "vendor",
        System.getProperty("java.vm.vendor", "unknown"),
        "runtime",
        System.getProperty("java.runtime.name", "unknown"));
  }

  private static void process(PrometheusText text) {
    if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
      text.counter("process_cpu_seconds_total", system.getProcessCpuTime() / 1e9);
    }
    long startMs = ManagementFactory.getRuntimeMXBean().getStartTime();
    text.gauge("process_start_time_seconds", startMs / 1e3);
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      text.gauge("process_open_fds", unix.getOpenFileDescriptorCount());
      text.gauge("process_max_fds", unix.getMaxFileDescriptorCount());
    }
    // Only Linux provides the other metrics.
    for (String line : linesOf(Path.of("/proc/self/status"))) {
      if (line.startsWith("VmSize:")) {
        text.gauge("process_virtual_memory_bytes", kilobytes(line));
      } else if (line.startsWith("VmRSS:")) {
        text.gauge("process_resident_memory_bytes", kilobytes(line));
      }
    }
  }

  private static List<String> linesOf(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      return List.of();
    }
  }

  private static double kilobytes(String line) {
    return Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024.0;
  }

  private static void collectors(PrometheusText text) {
    text.family("jvm_gc_collection_seconds", "summary");
    for (GarbageCollectorMXBean gc : ManagementFactory.getGarbageCollectorMXBeans()) {
      String name = gc.getName();
      text.sample("jvm_gc_collection_seconds_count", gc.getCollectionCount(), "gc", name);
      text.sample("jvm_gc_collection_seconds_sum", gc.getCollectionTime() / 1e3, "gc", name);
    }
  }

  private static void memory(PrometheusText text) {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    each(
        text,
        "jvm_memory_bytes_",
        PARTS,
        "area",
        Map.of("heap", memory.getHeapMemoryUsage(), "nonheap", memory.getNonHeapMemoryUsage()));
    Map<String, MemoryUsage> pools = new TreeMap<>();
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      MemoryUsage usage = pool.getUsage();
      // Null if the pool has gone.
      if (usage != null) {
        pools.put(pool.getName(), usage);
      }
    }
    each(text, "jvm_memory_pool_bytes_", PARTS, "pool", pools);
  }

  private static void buffers(PrometheusText text) {
    Map<String, BufferPoolMXBean> pools = new TreeMap<>();
    ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)
        .forEach(pool -> pools.put(pool.getName(), pool));
    each(
        text,
        "jvm_buffer_pool_",
        Map.of(
            "used_bytes", BufferPoolMXBean::getMemoryUsed,
            "capacity_bytes", BufferPoolMXBean::getTotalCapacity,
            "used_buffers", BufferPoolMXBean::getCount),
        "pool",
        pools);
  }

  /** Writes a metric for each figure, with a sample for each item. */
  private static <T> void each(
      PrometheusText text,
      String prefix,
      Map<String, ToDoubleFunction<T>> figures,
      String label,
      Map<String, T> items) {
    figures.forEach(
        (figure, of) -> {
          text.family(prefix + figure, "gauge");
          items.forEach(
              (name, item) -> text.sample(prefix + figure, of.applyAsDouble(item), label, name));
        });
  }

  private static void classes(PrometheusText text) {
    ClassLoadingMXBean classes = ManagementFactory.getClassLoadingMXBean();
    text.gauge("jvm_classes_loaded", classes.getLoadedClassCount());
    text.counter("jvm_classes_loaded_total", classes.getTotalLoadedClassCount());
    text.counter("jvm_classes_unloaded_total", classes.getUnloadedClassCount());
  }

  private static void threads(PrometheusText text) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    text.gauge("jvm_threads_current", threads.getThreadCount());
    text.gauge("jvm_threads_daemon", threads.getDaemonThreadCount());
    text.gauge("jvm_threads_peak", threads.getPeakThreadCount());
    text.counter("jvm_threads_started_total", threads.getTotalStartedThreadCount());
    text.gauge("jvm_threads_deadlocked", count(threads.findDeadlockedThreads()));
    text.gauge("jvm_threads_deadlocked_monitor", count(threads.findMonitorDeadlockedThreads()));
    Map<Thread.State, Integer> states = new EnumMap<>(Thread.State.class);
    for (Thread.State state : Thread.State.values()) {
      states.put(state, 0);
    }
    for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
      // Null if the thread has ended meanwhile.
      if (thread != null) {
        states.merge(thread.getThreadState(), 1, Integer::sum);
      }
    }
    text.family("jvm_threads_state", "gauge");
    states.forEach(
        (state, count) -> text.sample("jvm_threads_state", count, "state", state.name()));
  }

  private static int count(long @Nullable [] ids) {
    return ids == null ? 0 : ids.length;
  }
}
