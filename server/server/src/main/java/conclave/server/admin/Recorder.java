package conclave.server.admin;

import conclave.server.activity.ActivityInbox;
import java.util.Map;

/**
 * One thread's part of the server's metrics. Recording takes a few plain memory writes, because
 * only one thread writes; readers add up the parts of all threads.
 *
 * <p>Only the thread that the recorder was created for may call the recording methods.
 */
public final class Recorder {

  private final ServerMetrics metrics;
  private final Cells counters = new Cells(Counter.values().length);
  private final SummaryCells[] summaries = new SummaryCells[Summary.values().length];
  private final NamespaceCells[] namespaces = new NamespaceCells[NamespaceMetric.values().length];
  private volatile int generation;

  Recorder(ServerMetrics metrics) {
    this.metrics = metrics;
    this.generation = metrics.generation();
    for (Summary summary : Summary.values()) {
      boolean percentiles = summary.hasPercentiles() || metrics.allPercentiles();
      summaries[summary.ordinal()] = new SummaryCells(percentiles);
    }
    for (NamespaceMetric metric : NamespaceMetric.values()) {
      namespaces[metric.ordinal()] = new NamespaceCells();
    }
  }

  public void count(Counter counter) {
    count(counter, 1);
  }

  public void count(Counter counter, long amount) {
    followReset();
    counters.add(counter.ordinal(), amount);
  }

  public void record(Summary summary, long value) {
    followReset();
    summaries[summary.ordinal()].record(value);
  }

  /**
   * Counts a frame from a client.
   *
   * @param bytes its length
   */
  public void packetReceived(int bytes) {
    count(Counter.PACKETS_RECEIVED);
    counters.add(Counter.BYTES_RECEIVED_COUNT.ordinal(), bytes);
  }

  /** Counts a reply or event. */
  public void packetSent() {
    count(Counter.PACKETS_SENT);
  }

  /** Records the length of a reply's body. */
  public void responseSize(int bytes) {
    record(Summary.CLIENT_RESPONSE_SIZE, bytes);
    counters.add(Counter.RESPONSE_BYTES.ordinal(), bytes);
  }

  /** The figures that all threads share. */
  public ReplicationMetrics replication() {
    return metrics.replication();
  }

  /** Where this thread reports to the lists of activity. */
  public ActivityInbox activity() {
    return metrics.activity();
  }

  /** Records the latency of a read. */
  public void readLatency(long ms) {
    record(Summary.LATENCY, ms);
    summaries[Summary.READLATENCY.ordinal()].record(ms);
  }

  /** Records the latency of a write. */
  public void updateLatency(long ms) {
    record(Summary.LATENCY, ms);
    summaries[Summary.UPDATELATENCY.ordinal()].record(ms);
  }

  /**
   * Records how many bytes of a znode were read or written. The first segment of its path is the
   * namespace.
   */
  public void namespace(NamespaceMetric metric, String path, long bytes) {
    followReset();
    namespaces[metric.ordinal()].record(path, bytes);
  }

  /** Removes a namespace from the metrics of all threads, if the deleted znode was its top. */
  public void znodeDeleted(String path) {
    if (path.indexOf('/', 1) < 0) {
      metrics.removeNamespace(path.substring(1));
    }
  }

  /** Any thread. */
  void removeNamespace(String name) {
    for (NamespaceCells cells : namespaces) {
      cells.remove(name);
    }
  }

  /** Performs a reset that another thread has requested, so that only this thread writes. */
  private void followReset() {
    int wanted = metrics.generation();
    if (generation == wanted) {
      return;
    }
    for (Counter counter : Counter.values()) {
      if (counter.isResettable()) {
        counters.set(counter.ordinal(), 0);
      }
    }
    for (SummaryCells cells : summaries) {
      cells.clear();
    }
    for (NamespaceCells cells : namespaces) {
      cells.clear();
    }
    generation = wanted;
  }

  private boolean isCurrent() {
    return generation == metrics.generation();
  }

  long read(Counter counter) {
    return isCurrent() || !counter.isResettable() ? counters.get(counter.ordinal()) : 0;
  }

  void addTo(Summary summary, SummaryValues.Builder total) {
    if (isCurrent()) {
      summaries[summary.ordinal()].addTo(total);
    }
  }

  Map<String, SummaryCells> namespaces(NamespaceMetric metric) {
    return isCurrent() ? namespaces[metric.ordinal()].byName() : Map.of();
  }
}
