package conclave.server.activity;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** What the connections of one event loop share to observe their requests. Belongs to that loop. */
public final class LoopProbe {
  private static final int SLOW_PER_SECOND = 10;

  /** So many operations of a multi or a transaction stand for all. */
  private static final int SAMPLED_PARTS = 8;

  private final ActivityInbox inbox;
  private final RandomGenerator random = new SplittableRandom();
  private final TrafficSampler sampler = new TrafficSampler(random);
  private final SlowGate gate = new SlowGate(SLOW_PER_SECOND);

  public LoopProbe(ActivityInbox inbox) {
    this.inbox = inbox;
  }

  public ActivityInbox inbox() {
    return inbox;
  }

  /** Counts a request or an event. Unless this returns 0, {@link #sampled} must follow. */
  public double weigh(long bytes, long nowNanos) {
    return sampler.weigh(bytes, nowNanos);
  }

  /** Records a request whose parts share its bytes evenly. */
  public <P> void sampled(
      List<P> parts, Function<P, @Nullable Flow> flowOf, double weight, long bytes, long nowNanos) {
    int count = Math.min(parts.size(), SAMPLED_PARTS);
    double offset = random.nextDouble();
    for (int i = 0; i < count; i++) {
      Flow flow =
          flowOf.apply(
              parts.get(Math.min(parts.size() - 1, (int) ((i + offset) * parts.size() / count))));
      if (flow != null) {
        inbox.sampled(
            flow,
            new Flow.Amount(1, (double) bytes / parts.size(), 1, true)
                .scaled(weight * parts.size() / count),
            nowNanos);
      }
    }
  }

  /** Returns whether a slow request is among those that this event loop lists. */
  public boolean lists(long tookNanos, long nowNanos) {
    return gate.pass(tookNanos, nowNanos);
  }
}
