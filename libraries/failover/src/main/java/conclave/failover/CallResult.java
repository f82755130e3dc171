package conclave.failover;

/**
 * The result of a {@link Call}.
 *
 * @param output the last part of the output
 * @param detail the reason for a failure, for operators
 */
record CallResult(Kind kind, String output, String detail) {
  enum Kind {
    DONE,
    /** The call was executed and reported failure. */
    REFUSED,
    /** No connection was possible, so the call was not executed. */
    UNREACHABLE,
    /** No response arrived in time. The call may have been executed. */
    SILENT,
    /** The call can't be executed, for example because the program doesn't exist. */
    IMPOSSIBLE,
    /** A script stopped at a missing command. The commands before it were executed. */
    INCOMPLETE,
    CANCELLED
  }

  static CallResult of(Kind kind, String detail) {
    return new CallResult(kind, "", detail);
  }

  boolean isDone() {
    return kind == Kind.DONE;
  }

  Ending ending() {
    return switch (kind) {
      case DONE -> Ending.DONE;
      case REFUSED, INCOMPLETE -> Ending.FAILED;
      case UNREACHABLE, IMPOSSIBLE -> Ending.NOT_STARTED;
      case SILENT -> Ending.TIMED_OUT;
      case CANCELLED -> Ending.CANCELLED;
    };
  }
}
