package conclave.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;

/** Asks before a command changes data. */
public final class Confirmation {
  private Confirmation() {}

  /** Returns if the user answers with yes, and fails otherwise. */
  public static void require(String question) throws CommandFailure {
    System.out.print(question + " [y/N] ");
    System.out.flush();
    try {
      String answer = new BufferedReader(new InputStreamReader(System.in, UTF_8)).readLine();
      if (answer == null || !answer.strip().matches("(?i)y|yes")) {
        throw new CommandFailure(
            ExitCode.REFUSED, "Nothing was changed. --yes skips the question.");
      }
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, "The answer can't be read; use --yes.", e);
    }
  }
}
