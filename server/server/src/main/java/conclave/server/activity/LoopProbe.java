package conclave.server.activity;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** What the connections of one event loop share to observe their requests. Belongs to that loop. */
public final class LoopProbe {
  private static final int SLOW_PER_SECOND = 10;

  /** So many operations of a multi or a transaction stand for all. */
  private static final int SAMPLED_PARTS = 8;

  /** Operations are sampled separately, and so are errors, so that a flood hides no rare ones. */
  private static final int SAMPLERS = 128;

  private final ActivityInbox inbox;
  private final RandomGenerator random = new SplittableRandom();
  private final TrafficSampler[] samplers = new TrafficSampler[2 * SAMPLERS];
  private final SlowGate largeGate = new SlowGate(1);
  private final SlowGate gate = new SlowGate(SLOW_PER_SECOND);

  public LoopProbe(ActivityInbox inbox) {
    this.inbox = inbox;
    Arrays.setAll(samplers, i -> new TrafficSampler(random));
  }

  public ActivityInbox inbox() {
    return inbox;
  }

  /**
   * Counts a request or an event. Unless this returns 0, {@link #sampled} must follow.
   *
   * @param operation a number that most other operations don't have
   */
  public double weigh(int operation, String result, long bytes, long nowNanos) {
    int index =
        result.isEmpty()
            ? operation & SAMPLERS - 1
            : SAMPLERS + (operation + result.charAt(result.length() - 1) * 31 & SAMPLERS - 1);
    return samplers[index].weigh(bytes, nowNanos);
  }

  /** Counts something that has no size. The client and the path are asked for only in a sample. */
  public void count(
      Supplier<Origin> client,
      Flow.Kind kind,
      String operation,
      Supplier<String> path,
      String result,
      long nowNanos) {
    double weight = weigh(operation.hashCode(), result, 0, nowNanos);
    if (weight > 0) {
      inbox.sampled(
          new Flow(client.get(), kind, operation, path.get(), Results.of(result)),
          Flow.Amount.exactly(1, 0).scaled(weight),
          nowNanos);
    }
  }

  /** Lists a request that is near the limit for its size, once a second. */
  public void nearLimit(
      Limit limit, long bytes, Origin client, String operation, String path, long nowNanos) {
    if (largeGate.pass(bytes, nowNanos)) {
      limit.check(
          inbox,
          bytes,
          client,
          "a %s from %s for %s".formatted(operation, client.describe(), path),
          nowNanos);
    }
  }

  /** Records a request whose parts share its bytes evenly. */
  public <P> void sampled(
      List<P> parts, Function<P, Flow> flowOf, double weight, long bytes, long nowNanos) {
    int count = Math.min(parts.size(), SAMPLED_PARTS);
    double offset = random.nextDouble();
    for (int i = 0; i < count; i++) {
      Flow flow =
          flowOf.apply(
              parts.get(Math.min(parts.size() - 1, (int) ((i + offset) * parts.size() / count))));
      inbox.sampled(
          flow,
          Flow.Amount.exactly(1, (double) bytes / parts.size())
              .scaled(weight * parts.size() / count),
          nowNanos);
    }
  }

  /** Returns whether a slow request is among those that this event loop lists. */
  public boolean lists(long tookNanos, long nowNanos) {
    return gate.pass(tookNanos, nowNanos);
  }
}
