package conclave.server.admin;

import conclave.protocol.SequenceCounter;
import conclave.protocol.status.Problem;
import conclave.server.activity.Names;
import conclave.state.HighCounter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Reports counters for sequential names that near their end. For one thread. */
public final class SequenceOverflow {
  private static final Logger LOG = LoggerFactory.getLogger(SequenceOverflow.class);

  /** How often {@link #check} must be called. */
  public static final Duration PERIOD = Duration.ofSeconds(5);

  private final ServerView view;
  private Set<String> logged = Set.of();

  public SequenceOverflow(ServerView view) {
    this.view = view;
  }

  /** Logs a counter after a start, at each further percent, and at its end. */
  public void check() {
    Set<String> current = new HashSet<>();
    for (HighCounter counter : view.highCounters()) {
      String text = text(counter, counter.path());
      current.add(text);
      if (!logged.contains(text)) {
        LOG.atLevel(counter.hasOverflowed() ? Level.ERROR : Level.WARN).log("The {}.", text);
      }
    }
    logged = current;
  }

  /** Returns the highest counter, or 0 while all are in the first half of their range. */
  static long highest(ServerView view) {
    return view.highCounters().stream().mapToLong(HighCounter::value).max().orElse(0);
  }

  /**
   * @param isOpen whether the texts may have the paths that any client can find
   */
  static List<Problem> problems(ServerView view, boolean isOpen) {
    return view.highCounters().stream()
        .map(each ->
            new Problem(
                each.hasOverflowed() ? Problem.Code.COUNTER_OVERFLOW : Problem.Code.HIGH_COUNTER,
                "the "
                    + text(
                        each,
                        isOpen && each.isPublic()
                            ? each.path()
                            : "a znode that the servers' logs name")))
        .toList();
  }

  private static String text(HighCounter counter, String znode) {
    String state;
    if (!counter.hasOverflowed()) {
      state =
          "has used %s %% of its range. At its end, locks and queues there stop working"
              .formatted(counter.percent());
    } else if (SequenceCounter.isExhausted((int) counter.value())) {
      state = "has reached its end, so locks and queues there have stopped working";
    } else {
      state = "has overflowed, so a lock there can have several holders";
    }
    return "sequence counter of %s %s. Stop the znode's clients, delete it, and create it again"
        .formatted(Names.shortened(znode), state);
  }
}
