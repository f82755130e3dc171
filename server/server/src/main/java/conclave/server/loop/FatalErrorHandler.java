package conclave.server.loop;

/**
 * Ends the process after a failure that the server can't survive: a failed disk, or a broken
 * invariant. May be called several times, from any thread. The caller does no further work.
 */
public interface FatalErrorHandler {

  /**
   * @param exitCode the exit code of the process, see docs/operate/running.md
   * @param what the message for the operator
   */
  void stop(int exitCode, String what, Throwable cause);
}
