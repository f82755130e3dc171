package conclave.server.http;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.GcInfo;
import conclave.http.PrometheusText;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.management.ListenerNotFoundException;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes allocated in each memory pool, which the JVM doesn't provide. At each garbage
 * collection, adds the pool's growth since the previous collection and during this one.
 */
public final class PoolAllocations implements NotificationListener, AutoCloseable {
  private final List<NotificationEmitter> collectors = new ArrayList<>();
  private final Map<String, Long> lastUsed = new HashMap<>();
  private final Map<String, Long> allocated = new TreeMap<>();

  /** Starts counting. */
  public PoolAllocations() {
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      if (collector instanceof NotificationEmitter emitter) {
        emitter.addNotificationListener(this, null, null);
        collectors.add(emitter);
      }
    }
  }

  @Override
  public void handleNotification(Notification notification, @Nullable Object handback) {
    if (notification
        .getType()
        .equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
      collected(
          GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData())
              .getGcInfo());
    }
  }

  private synchronized void collected(GcInfo info) {
    Map<String, MemoryUsage> after = info.getMemoryUsageAfterGc();
    for (Map.Entry<String, MemoryUsage> usage : info.getMemoryUsageBeforeGc().entrySet()) {
      String pool = usage.getKey();
      long before = usage.getValue().getUsed();
      long used = after.getOrDefault(pool, usage.getValue()).getUsed();
      long grown =
          Math.max(0, before - lastUsed.getOrDefault(pool, 0L)) + Math.max(0, used - before);
      allocated.merge(pool, grown, Long::sum);
      lastUsed.put(pool, used);
    }
  }

  synchronized void write(PrometheusText text) {
    text.family(JvmMetric.JVM_MEMORY_POOL_ALLOCATED_BYTES_TOTAL);
    allocated.forEach((pool, bytes) ->
        text.sample(JvmMetric.JVM_MEMORY_POOL_ALLOCATED_BYTES_TOTAL, bytes, "pool", pool));
  }

  @Override
  public void close() {
    for (NotificationEmitter collector : collectors) {
      try {
        collector.removeNotificationListener(this);
      } catch (ListenerNotFoundException e) {
        throw new IllegalStateException("registered by the constructor", e);
      }
    }
    collectors.clear();
  }
}
