package conclave.failover;

/** The result of a hook. */
enum Ending {
  /** The hook reported success. */
  DONE("succeeded"),
  /** The hook reported failure. It may still take effect. */
  FAILED("failed"),
  /** No program was started and no request was sent. */
  NOT_STARTED("was not started"),
  /** The hook exceeded its timeout. It may still take effect. */
  TIMED_OUT("timed out"),
  /** The controller ended the hook. It may still take effect. */
  CANCELLED("was cancelled");

  private final String verb;

  Ending(String verb) {
    this.verb = verb;
  }

  /** The ending as a verb, such as {@code timed out}, to follow the name of the hook in the log. */
  String verb() {
    return verb;
  }

  /** Whether the hook may take effect after its end. */
  boolean isUncertain() {
    return this != DONE && this != NOT_STARTED;
  }
}
