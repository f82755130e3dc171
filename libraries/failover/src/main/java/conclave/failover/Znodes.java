package conclave.failover;

/**
 * Executes the actions of a {@link FailoverMachine} on sessions and znodes, and reports the results
 * in their order. Never blocks.
 */
interface Znodes extends AutoCloseable {
  void carryOut(Action action);

  /** Closes all sessions, and waits for that up to a time limit. */
  @Override
  void close();
}
