package conclave.server.activity;

import conclave.server.activity.RequestTimes.Stage;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The latest slow requests, and their log line. Not thread-safe. */
final class SlowRequests {
  private static final Logger LOG = LoggerFactory.getLogger(SlowRequests.class);

  private static final int KEPT = 200;
  private static final int KEPT_OF_A_MINUTE = 10;
  private static final int KEPT_STALLS = 32;
  private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Deque<SlowRequest> latest = new ArrayDeque<>();

  /** The latest pauses and elections, which delay all requests. Pauses come first. */
  private final Map<Wait, Deque<Stage>> stalls = new TreeMap<>(Comparator.reverseOrder());

  private OptionalLong loggedNanos = OptionalLong.empty();

  void stalled(Wait cause, Span span) {
    Deque<Stage> known = stalls.computeIfAbsent(cause, first -> new ArrayDeque<>());
    known.addLast(new Stage(cause, span));
    if (known.size() > KEPT_STALLS) {
      known.removeFirst();
    }
  }

  void add(Origin client, String operation, String path, Span total, List<Stage> stages) {
    List<Stage> all =
        Stream.concat(stalls.values().stream().flatMap(Deque::stream), stages.stream()).toList();
    SlowRequest request =
        new SlowRequest(client, operation, path, total, SlowRequest.divide(total, all));
    latest.addFirst(request);
    if (latest.size() > KEPT) {
      latest.removeLastOccurrence(oldestOfFullestMinute());
    }
    if (loggedNanos.isEmpty() || total.untilNanos() - loggedNanos.getAsLong() >= LOG_NANOS) {
      loggedNanos = OptionalLong.of(total.untilNanos());
      LOG.info("Slow request: {}. `conclave top` lists the others.", request.describe());
    }
  }

  /** So a later stall leaves some requests of an earlier one. */
  private SlowRequest oldestOfFullestMinute() {
    SlowRequest oldest = latest.getLast();
    long minute = 0;
    int count = 0;
    int most = KEPT_OF_A_MINUTE;
    for (SlowRequest each : latest) {
      long its = TimeUnit.NANOSECONDS.toMinutes(each.total().untilNanos());
      count = its == minute ? count + 1 : 1;
      minute = its;
      if (count > most) {
        most = count;
        oldest = each;
      }
    }
    return oldest;
  }

  /** The newest comes first. */
  List<SlowRequest> list() {
    return List.copyOf(latest);
  }
}
