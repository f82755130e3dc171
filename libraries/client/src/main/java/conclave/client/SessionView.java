package conclave.client;

/**
 * The session at one moment.
 *
 * @param generation the number of sessions that were lost before this one
 */
record SessionView(SessionState state, long id, int timeoutMs, int generation) {
  SessionView in(SessionState next) {
    return new SessionView(next, id, timeoutMs, generation);
  }
}
