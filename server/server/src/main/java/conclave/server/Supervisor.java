package conclave.server;

import conclave.server.admin.Assessment;

/** Judges a server from outside its ensemble, as a pod of the chart does. Thread-safe. */
public interface Supervisor {
  Supervisor NONE = () -> Assessment.NONE;

  /** Returns the latest result, without blocking. Called from the moment that a port is open. */
  Assessment assessment();

  /**
   * Called when the server's ports are open.
   *
   * @param stop ends the server's process as a signal does
   */
  default void started(ConclaveServer server, Runnable stop) {}
}
