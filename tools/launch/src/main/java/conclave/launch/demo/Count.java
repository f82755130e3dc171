package conclave.launch.demo;

/** The writes that clients have had acknowledged, beside the numbers that they read back. */
public record Count(long acknowledged, long stored, long lost, long doubled) {
  static Count of(long acknowledged, long stored) {
    long surplus = stored - acknowledged;
    return new Count(acknowledged, stored, Math.max(0, -surplus), Math.max(0, surplus));
  }

  /** One client's lost write doesn't make up for another client's doubled write. */
  Count plus(Count other) {
    return new Count(
        acknowledged + other.acknowledged,
        stored + other.stored,
        lost + other.lost,
        doubled + other.doubled);
  }

  public boolean isExact() {
    return lost == 0 && doubled == 0;
  }
}
