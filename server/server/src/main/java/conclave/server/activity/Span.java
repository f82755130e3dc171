package conclave.server.activity;

/** A time between two readings of the monotonic clock. */
public record Span(long fromNanos, long untilNanos) {
  public static final Span NONE = new Span(0, 0);

  /** Waits that follow each other this closely are one. */
  private static final long GAP_NANOS = 50_000_000;

  /** Returns this span extended by the next one, or only the next one after a gap. */
  public Span then(long nextFromNanos, long nextUntilNanos) {
    boolean continues = !equals(NONE) && nextFromNanos - untilNanos < GAP_NANOS;
    return new Span(continues ? fromNanos : nextFromNanos, nextUntilNanos);
  }

  boolean contains(long nanos) {
    return nanos - fromNanos >= 0 && nanos - untilNanos < 0;
  }

  boolean overlaps(Span other) {
    return fromNanos - other.untilNanos <= 0 && other.fromNanos - untilNanos < 0;
  }

  /** Returns the part of this span that an overlapping one covers; more than 0, and at most 1. */
  double shareIn(Span other) {
    long nanos = untilNanos - fromNanos;
    long covered =
        Math.min(nanos, other.untilNanos - fromNanos) - Math.max(0, other.fromNanos - fromNanos);
    return (double) Math.max(1, covered) / Math.max(1, nanos);
  }

  long millis() {
    return (untilNanos - fromNanos) / 1_000_000;
  }
}
