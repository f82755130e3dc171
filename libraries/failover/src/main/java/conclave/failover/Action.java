package conclave.failover;

/** A step that a {@link FailoverMachine} requests. Its result returns as an {@link Input}. */
sealed interface Action {
  record OpenSession(int generation) implements Action {}

  /** Closes the session, which also deletes its lock. */
  record CloseSession(int generation) implements Action {}

  /** Creates the ephemeral znode of the lock. */
  record CreateLock(int generation) implements Action {}

  /**
   * Reads the lock.
   *
   * @param watch whether to set a watch, which reports the next change
   */
  record ReadLock(int generation, boolean watch) implements Action {}

  /** Deletes the lock of an earlier session of this node, unless it has been replaced. */
  record DeleteLock(int generation, long czxid) implements Action {}

  record ReadBreadcrumb(int generation) implements Action {}

  /** Writes this controller's identity into the breadcrumb; version -1 creates it. */
  record WriteBreadcrumb(int generation, int version) implements Action {}

  record DeleteBreadcrumb(int generation, int version) implements Action {}

  record RunHook(long id, Transition transition, HookContext context) implements Action {}

  /** Runs the health check to find out whether the service is active or standby. */
  record CheckRole(long id) implements Action {}

  /** Ends the hook if it is running. The machine always gets an {@link Input.HookEnded}. */
  record CancelHook(long id) implements Action {}

  /**
   * Fences the old active node.
   *
   * @param old the data of the old active node's breadcrumb
   * @param token the czxid of this node's lock
   */
  record Fence(long id, String old, long token) implements Action {}

  /** Ends the fencing if it is running. The machine always gets an {@link Input.FencingEnded}. */
  record CancelFencing(long id) implements Action {}

  /**
   * The response to an {@link Input.Yield}, {@link Input.StandDown} or {@link Input.Take} request.
   */
  record Answer(long requestId, boolean granted, String detail) implements Action {}

  /** Starts a graceful failover to this node, which has a higher priority than the active node. */
  record FailBack() implements Action {}

  record Tell(Event event) implements Action {}

  /**
   * Ends the controller.
   *
   * @param clean whether the next active node can take over without fencing this one
   */
  record Exit(boolean clean, String detail) implements Action {}
}
