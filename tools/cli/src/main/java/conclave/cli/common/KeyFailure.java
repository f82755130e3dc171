package conclave.cli.common;

import conclave.admin.keys.KeyException;

/** Converts a failure of etcd's API to that of a command. */
public final class KeyFailure {
  private KeyFailure() {}

  public static CommandFailure of(KeyException failure) {
    return of(failure, advice(failure));
  }

  /** Returns the failure with more sentences after its message. */
  public static CommandFailure of(KeyException failure, String more) {
    int exitCode =
        switch (failure.kind()) {
          case INVALID -> ExitCode.USAGE;
          case UNAVAILABLE, OUTCOME_UNKNOWN -> ExitCode.NO_CONNECTION;
          default -> ExitCode.REFUSED;
        };
    return new CommandFailure(exitCode, (failure.text() + " " + more).strip(), failure);
  }

  /** Returns a sentence that says what to do; empty if the message says it all. */
  public static String advice(KeyException failure) {
    return failure.kind() == KeyException.Kind.UNAUTHENTICATED
        ? "Name a user of etcd with --auth or --auth-file, as digest:USER:PASSWORD."
        : "";
  }
}
