package conclave.replica.session;

/** Counts events, and forgets each one after one to two periods. Not thread-safe. */
final class RecentCount {
  private long period;
  private int current;
  private int previous;

  /**
   * @param now the number of the present period
   */
  void add(long now) {
    advance(now);
    current++;
  }

  int get(long now) {
    advance(now);
    return current + previous;
  }

  private void advance(long now) {
    if (now != period) {
      previous = now == period + 1 ? current : 0;
      current = 0;
      period = now;
    }
  }
}
