package conclave.client;

/**
 * A change of the session's state.
 *
 * @param sessionId the session; 0 before the first one
 */
public record SessionEvent(SessionState state, long sessionId) {}
