package conclave.failover;

/**
 * The settings of a {@link FailoverMachine}.
 *
 * @param roster the configured nodes
 * @param pauseMs how long to stay out of the election after fencing has failed, and to wait before
 *     a failed hook is repeated
 * @param cooldownMs how long to stay out of the election after {@code becomeActive} has failed
 * @param joinDelayMs how long to leave a free lock to nodes of higher priority
 * @param follows whether a hook is configured for standbys when the active node changes
 * @param reportsRole whether the health check reports the role of the service
 * @param failBackAfterMs how long this node must be healthy before it replaces an active node of
 *     lower priority; negative for never
 * @param demoteAheadMs how long before its session can expire a disconnected node makes its service
 *     standby; 0 for a sixth of the session timeout
 * @param stopWithinMs the time limit for a graceful stop
 * @param awaitPauseMs how long a starting controller waits to learn whether failover is paused,
 *     before it calls hooks
 */
record MachineOptions(
    Roster roster,
    long pauseMs,
    long cooldownMs,
    long joinDelayMs,
    boolean follows,
    boolean reportsRole,
    long failBackAfterMs,
    long demoteAheadMs,
    long stopWithinMs,
    long awaitPauseMs) {}
