package conclave.cli.recover;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.Confirmation;
import conclave.cli.common.VisibleText;
import conclave.launch.LaunchException;
import conclave.launch.recover.Dialog;

/** What {@code recover} prints and asks. */
record TerminalDialog(boolean dryRun, boolean yes) implements Dialog {

  @Override
  public void print(String line) {
    System.out.println(VisibleText.of(line));
  }

  @Override
  public boolean confirm(String question) throws LaunchException {
    if (dryRun) {
      print("Nothing was written.");
    } else if (!yes) {
      try {
        Confirmation.require(question);
      } catch (CommandFailure e) {
        throw new LaunchException(e.exitCode(), e.text(), e);
      }
    }
    return !dryRun;
  }
}
