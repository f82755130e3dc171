package conclave.replica.session;

/** Whether a client's requests wait for one reason, and since when. */
final class Wait {
  private boolean isActive;
  private long sinceNanos;

  boolean isActive() {
    return isActive;
  }

  /** Returns false if the wait has begun earlier. */
  boolean begin(long nowNanos) {
    if (isActive) {
      return false;
    }
    isActive = true;
    sinceNanos = nowNanos;
    return true;
  }

  /** Returns how many nanoseconds the wait has taken. */
  long end(long nowNanos) {
    isActive = false;
    return nowNanos - sinceNanos;
  }
}
