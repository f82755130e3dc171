package conclave.server.activity;

/** The requests or events of one client, of one operation, for one path. */
public record Flow(Origin client, Kind kind, String operation, String path) {
  public enum Kind {
    READ,
    WRITE,
    EVENT
  }

  public Flow {
    path = Names.shortened(path);
  }

  /**
   * Requests or events, and their bytes in both directions.
   *
   * @param samples how many of them were seen
   * @param isExact whether each sample stands only for itself
   */
  public record Amount(double count, double bytes, int samples, boolean isExact) {
    private static final int RELIABLE_SAMPLES = 5;

    /** Whether it says more about its prefix than about its own path. */
    public boolean isRough() {
      return !isExact && samples < RELIABLE_SAMPLES;
    }

    Amount plus(Amount other) {
      return new Amount(
          count + other.count,
          bytes + other.bytes,
          samples + other.samples,
          isExact && other.isExact);
    }

    /** Lets it stand for more requests. */
    Amount scaled(double factor) {
      return new Amount(count * factor, bytes * factor, samples, isExact && factor < 1.5);
    }

    Amount per(double seconds) {
      return new Amount(count / seconds, bytes / seconds, samples, isExact);
    }

    double cost() {
      return count * TrafficSampler.REQUEST_BYTES + bytes;
    }
  }
}
