package conclave.cli.history;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.Confirmation;
import conclave.cli.common.VisibleText;
import conclave.history.UndoPlan;
import conclave.protocol.Zxid;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Shows the plan of an undo, asks, and reports the result. */
record UndoDialog(boolean dryRun, boolean yes) {
  private static final int SHOWN_PER_ACTION = 20;

  /** Shows the znodes or keys that one kind of write changes. */
  void show(String action, List<String> names) {
    int shown = dryRun ? names.size() : Math.min(names.size(), SHOWN_PER_ACTION);
    names.subList(0, shown).forEach(name -> print("  " + action + " " + name));
    if (shown < names.size()) {
      print("  %s %s more; --dry-run lists all".formatted(action, names.size() - shown));
    }
  }

  void skip(String name, String reason) {
    print("  skip " + name + ": " + reason);
  }

  /**
   * Ends the plan, and returns whether to write it.
   *
   * @param skipped the reasons why the plan leaves out znodes or keys
   * @throws CommandFailure if the user declines
   */
  boolean confirm(int steps, Collection<String> skipped, String notRestored, long zxid)
      throws CommandFailure {
    if (skipped.contains(UndoPlan.CHANGED)) {
      print("Some changes are later than the end of --from. --force reverts them, too.");
    }
    print(steps == 0 ? "Nothing to write." : "Not restored: " + notRestored + ".");
    if (steps == 0 || dryRun) {
      return false;
    }
    if (!yes) {
      Confirmation.require("Write these changes?");
    }
    // A relative time means another moment in the next run.
    print("If this is interrupted, repeat it with --to " + Zxid.hex(zxid) + ".");
    return true;
  }

  void report(int written, int steps, Map<String, String> refused) {
    refused.forEach(this::skip);
    print(written + " of " + steps + " changes written.");
  }

  void print(String line) {
    System.out.println(VisibleText.of(line));
  }
}
