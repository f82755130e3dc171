package conclave.cli.key;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import java.io.IOException;
import java.nio.file.NoSuchFileException;

/** Explains errors of the files that the subcommands read. */
final class KeyFiles {
  private KeyFiles() {}

  static CommandFailure unreadable(String file, IOException cause) {
    String why =
        cause instanceof NoSuchFileException ? "does not exist" : "can't be read: " + cause;
    return new CommandFailure(ExitCode.USAGE, "The file " + file + " " + why + ".", cause);
  }
}
