package conclave.cli.recover;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.Confirmation;
import conclave.cli.common.ExitCode;
import conclave.cli.common.VisibleText;
import conclave.consensus.Membership;
import conclave.server.StoredMembers;
import java.nio.file.Path;
import java.util.List;

/** What {@code recover} prints and asks. */
record Dialog(boolean dryRun, boolean yes) {
  static CommandFailure refusal(String why) {
    return new CommandFailure(ExitCode.REFUSED, why + " Nothing was changed.");
  }

  void print(String line) {
    System.out.println(VisibleText.of(line));
  }

  void printMembers(Membership members) {
    print("Members of the new ensemble:");
    StoredMembers.lines(members).lines().forEach(line -> print("  " + line));
  }

  void printKept(List<Path> places) {
    places.forEach(place -> print("The previous files are in " + place + "."));
  }

  /** Returns whether to write, and fails if the user declines. */
  boolean confirm(String question) throws CommandFailure {
    if (dryRun) {
      print("Nothing was written.");
    } else if (!yes) {
      Confirmation.require(question);
    }
    return !dryRun;
  }
}
