package conclave.server.activity;

import java.util.random.RandomGenerator;

/**
 * Chooses the requests that stand for one operation on one event loop: all of them on a quiet
 * server, and about a hundred a second on a busy one. A request is chosen with a probability that
 * grows with its bytes, so a rare large reply isn't missed among many small ones. Not thread-safe.
 */
public final class TrafficSampler {
  /** A request counts as so many bytes beside its own. */
  static final int REQUEST_BYTES = 1024;

  private static final int MAX_SAMPLES = 60;
  private static final long PERIOD_NANOS = 250_000_000;

  private final RandomGenerator random;

  /** The mean number of bytes between two samples; 0 while every request is one. */
  private long meanBytes;

  private long bytesUntilSample;
  private long periodSinceNanos;
  private int samples;

  public TrafficSampler(RandomGenerator random) {
    this.random = random;
  }

  /** Counts a request, and returns for how many it stands; mostly 0. */
  public double weigh(long bytes, long nowNanos) {
    long cost = REQUEST_BYTES + bytes;
    bytesUntilSample -= cost;
    return bytesUntilSample > 0 && nowNanos - periodSinceNanos < PERIOD_NANOS
        ? 0
        : sample(cost, nowNanos);
  }

  /** The gaps are exponential, so the mean may change at any time without a bias. */
  private double sample(long cost, long nowNanos) {
    long periods = (nowNanos - periodSinceNanos) / PERIOD_NANOS;
    if (periods != 0) {
      int halvings =
          periods < 0 || periods > 4
              ? Long.SIZE - 1
              : samples < MAX_SAMPLES / 4 ? (int) periods : 0;
      meanBytes = meanBytes >> halvings < REQUEST_BYTES ? 0 : meanBytes >> halvings;
      periodSinceNanos = nowNanos;
      samples = 0;
      bytesUntilSample = nextGap() - cost;
      if (bytesUntilSample > 0) {
        return 0;
      }
    }
    double weight = meanBytes == 0 ? 1 : -1 / Math.expm1(-(double) cost / meanBytes);
    if (++samples >= MAX_SAMPLES) {
      meanBytes = Math.max(REQUEST_BYTES, 2 * meanBytes);
      samples = MAX_SAMPLES / 2;
    }
    bytesUntilSample = nextGap();
    return weight;
  }

  private long nextGap() {
    return meanBytes == 0 ? 0 : (long) (meanBytes * random.nextExponential());
  }
}
