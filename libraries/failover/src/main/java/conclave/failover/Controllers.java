package conclave.failover;

import java.util.List;

/** Requests to the controllers, and the clock, as a {@link GracefulFailover} needs them. */
interface Controllers {
  NodeStatus status(String controller) throws ControlException, InterruptedException;

  /**
   * See {@link Input.Yield}.
   *
   * @param failover identifies the failover, for {@link #release}
   * @param withinMs how long to wait before the answer is {@code pending}
   */
  ControlClient.Answer yield(String controller, String failover, long forMs, long withinMs)
      throws ControlException, InterruptedException;

  /** See {@link Input.Take}. */
  ControlClient.Answer take(String controller, long forMs, long withinMs)
      throws ControlException, InterruptedException;

  /**
   * Lets nodes rejoin the election. A yield request of this failover that arrives later is ignored.
   * Doesn't wait long for a controller that doesn't respond.
   */
  void release(List<String> controllers, String failover) throws InterruptedException;

  /** A monotonic clock. */
  long nowMs();

  void pause(long ms) throws InterruptedException;
}
