package conclave.failover;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the events of a node, and keeps the latest ones for its status. Repetitions of an event,
 * such as failed fencing, are logged at growing intervals.
 */
final class EventLog {
  private static final Logger LOG = LoggerFactory.getLogger(FailoverController.class);
  private static final int HISTORY = 200;
  private static final int MOST_KEYS = 1_000;

  /** The number of equal events that are logged individually. */
  private static final int PLAIN = 3;

  /** After this time without an event, its counter restarts. */
  private static final long FORGET_MS = 600_000;

  private static final class Repeats {
    private int count;
    private long lastMs;
    private String since = "";
  }

  private record Entry(String key, NodeStatus.Happened event) {}

  private final Deque<Entry> history = new ArrayDeque<>();
  private final Map<String, Repeats> repeats = new HashMap<>();

  List<NodeStatus.Happened> history() {
    return history.stream().map(Entry::event).toList();
  }

  void add(Event event) {
    long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    add(event, nowMs, Instant.now().truncatedTo(ChronoUnit.MILLIS).toString());
  }

  /**
   * @param at the time of the event, formatted for the log and the status
   */
  void add(Event event, long nowMs, String at) {
    // Equal events may differ in durations, tokens and session ids.
    String key = event.kind() + event.text().replaceAll("0x[0-9a-f]+|[0-9]+", "#");
    Repeats seen = count(key, nowMs, at);
    boolean repeated = seen.count > PLAIN && event.level() != Event.Level.NOTICE;
    String text =
        repeated
            ? event.text() + " (" + seen.count + " times since " + seen.since + ")"
            : event.text();
    if (repeated) {
      history.removeIf(entry -> entry.key().equals(key));
    }
    history.addLast(new Entry(key, new NodeStatus.Happened(at, event.kind().name(), text)));
    if (history.size() > HISTORY) {
      history.removeFirst();
    }
    boolean silent = repeated && Integer.bitCount(seen.count) > 1;
    switch (silent ? Event.Level.DETAIL : event.level()) {
      case DETAIL -> LOG.debug("{}", text);
      case NOTICE -> LOG.info("{}", text);
      case WARNING -> LOG.warn("{}", text);
    }
  }

  private Repeats count(String key, long nowMs, String at) {
    if (repeats.size() >= MOST_KEYS) {
      repeats.values().removeIf(old -> nowMs - old.lastMs > FORGET_MS);
    }
    if (repeats.size() >= MOST_KEYS) {
      repeats.clear();
    }
    Repeats seen = repeats.computeIfAbsent(key, unused -> new Repeats());
    if (seen.count == 0 || nowMs - seen.lastMs > FORGET_MS) {
      seen.count = 0;
      seen.since = at;
    }
    seen.count++;
    seen.lastMs = nowMs;
    return seen;
  }
}
