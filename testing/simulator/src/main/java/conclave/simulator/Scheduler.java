package conclave.simulator;

import conclave.simulator.Randoms.Purpose;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Virtual time, and the events that are scheduled in it. Times are microseconds since the start.
 *
 * <p>The seed determines the order of events that are due at the same time. An event may {@link
 * #advance} the time itself: then other events run meanwhile, as they do while a thread of a real
 * process is in the middle of something.
 */
final class Scheduler {
  static final long MS = 1_000;
  static final long SECOND = 1_000_000;

  /** The maximum number of steps has been reached. */
  static final class Stopped extends Error {
    private static final long serialVersionUID = 1L;

    Stopped() {
      super("stopped", null, false, false);
    }
  }

  /** Events are ordered by time, then by a random tie-break, then by number. */
  private record Event(long timeUs, int tie, long number, Runnable action)
      implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      if (timeUs != other.timeUs) {
        return Long.compare(timeUs, other.timeUs);
      }
      return tie != other.tie
          ? Integer.compare(tie, other.tie)
          : Long.compare(number, other.number);
    }
  }

  private final PriorityQueue<Event> queue = new PriorityQueue<>();
  private final SplittableRandom ties;
  private final @Nullable Consumer<String> trace;
  private long hash = 1;
  private long nowUs;
  private long scheduled;
  private long steps;
  private long maxSteps = Long.MAX_VALUE;
  private @Nullable Violation failure;

  /**
   * @param trace receives the lines of {@link #log}; null if they aren't wanted
   */
  Scheduler(Randoms randoms, @Nullable Consumer<String> trace) {
    this.ties = randoms.of(Purpose.TIES, 0);
    this.trace = trace;
  }

  long nowUs() {
    return nowUs;
  }

  /** The number of events that have run. */
  long steps() {
    return steps;
  }

  /** Throws {@link Stopped} after that number of events. */
  void stopAfter(long events) {
    maxSteps = events;
  }

  /** Throws the violation after the current event, for callers that must not throw. */
  void fail(Violation violation) {
    if (failure == null) {
      failure = violation;
    }
  }

  void at(long timeUs, Runnable event) {
    queue.add(new Event(Math.max(timeUs, nowUs), ties.nextInt(), scheduled++, event));
  }

  void after(long delayUs, Runnable event) {
    at(nowUs + delayUs, event);
  }

  /** Runs all events up to that time. */
  void runUntil(long endUs) {
    while (!queue.isEmpty() && queue.element().timeUs() <= endUs) {
      if (steps == maxSteps) {
        throw new Stopped();
      }
      Event event = queue.remove();
      nowUs = event.timeUs();
      steps++;
      mix(nowUs ^ event.number() << 40);
      event.action().run();
      if (failure != null) {
        throw failure;
      }
    }
    nowUs = Math.max(nowUs, endUs);
  }

  /** Lets time pass; also inside of an event. */
  void advance(long durationUs) {
    runUntil(nowUs + durationUs);
  }

  /** Adds a number to the hash. */
  void mix(long value) {
    hash = Randoms.mix(hash * 31 + value);
  }

  /** A hash of everything that has happened. */
  long hash() {
    return hash;
  }

  void log(Supplier<String> message) {
    if (trace != null) {
      trace.accept(
          String.format(Locale.ROOT, "%5s.%06d %s", nowUs / SECOND, nowUs % SECOND, message.get()));
    }
  }
}
