package conclave.server.admin;

import conclave.server.activity.ActivityInbox;
import conclave.server.capacity.RefusalInbox;
import conclave.server.config.ServerConfig;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** All metrics of a server: the sum of the {@link Recorder}s of its threads. Thread-safe. */
public final class ServerMetrics {

  private final List<Recorder> recorders = new CopyOnWriteArrayList<>();
  private final AtomicInteger generation = new AtomicInteger();
  private final ReplicationMetrics replication = new ReplicationMetrics();
  private final boolean allPercentiles;
  private final ActivityInbox activity;
  private final RefusalInbox refusals = new RefusalInbox();
  private final RecentLatencies recentLatencies = new RecentLatencies(this);

  public ServerMetrics() {
    this(false);
  }

  /**
   * @param allPercentiles whether to keep the distribution of every measurement, not only of those
   *     for which {@code mntr} shows it; takes 5 KB for each thread and measurement
   */
  public ServerMetrics(boolean allPercentiles) {
    this(allPercentiles, new ActivityInbox(ServerConfig.Metrics.DEFAULT_SLOW_REQUEST_MS));
  }

  public ServerMetrics(boolean allPercentiles, ActivityInbox activity) {
    this.activity = activity;
    this.allPercentiles = allPercentiles;
  }

  /** A recorder for one thread, which exists as long as the server. */
  public Recorder newRecorder() {
    Recorder recorder = new Recorder(this);
    recorders.add(recorder);
    return recorder;
  }

  public ReplicationMetrics replication() {
    return replication;
  }

  public ActivityInbox activity() {
    return activity;
  }

  public RefusalInbox refusals() {
    return refusals;
  }

  RecentLatencies recentLatencies() {
    return recentLatencies;
  }

  /** Resets everything that {@code srst} resets. */
  public void reset() {
    generation.incrementAndGet();
  }

  boolean allPercentiles() {
    return allPercentiles;
  }

  int generation() {
    return generation.get();
  }

  public long read(Counter counter) {
    return recorders.stream().mapToLong(recorder -> recorder.read(counter)).sum();
  }

  public SummaryValues read(Summary summary) {
    return total(summary).build();
  }

  /** The number of values in each of the {@link Buckets}. */
  long[] buckets(Summary summary) {
    return total(summary).buckets();
  }

  private SummaryValues.Builder total(Summary summary) {
    SummaryValues.Builder total = new SummaryValues.Builder();
    for (Recorder recorder : recorders) {
      recorder.addTo(summary, total);
    }
    return total;
  }

  /** The names in {@link #read(NamespaceMetric)}. */
  Stream<String> namespaces(NamespaceMetric metric) {
    return recorders.stream()
        .flatMap(recorder -> recorder.namespaces(metric).keySet().stream())
        .distinct();
  }

  void removeNamespace(String name) {
    for (Recorder recorder : recorders) {
      recorder.removeNamespace(name);
    }
  }

  /** The summaries by namespace, sorted by name. */
  public SortedMap<String, SummaryValues> read(NamespaceMetric metric) {
    SortedMap<String, SummaryValues.Builder> totals = new TreeMap<>();
    for (Recorder recorder : recorders) {
      recorder
          .namespaces(metric)
          .forEach((name, cells) ->
              cells.addTo(totals.computeIfAbsent(name, n -> new SummaryValues.Builder())));
    }
    SortedMap<String, SummaryValues> values = new TreeMap<>();
    totals.forEach((name, total) -> values.put(name, total.build()));
    return values;
  }
}
