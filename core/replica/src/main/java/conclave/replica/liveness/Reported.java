package conclave.replica.liveness;

/**
 * How far a learner has reported the activity of its sessions, and of its observers' sessions.
 *
 * @param untilMs all earlier activity is reported
 * @param appliedZxid sessions that have moved by later transactions may still be active there
 * @param losses counts the observers that have disconnected with unreported activity
 */
public record Reported(long untilMs, long appliedZxid, int losses) {}
