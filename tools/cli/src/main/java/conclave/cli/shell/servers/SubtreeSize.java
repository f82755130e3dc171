package conclave.cli.shell.servers;

import conclave.admin.member.Item;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.terminal.Console;
import conclave.recipes.json.Json;
import java.util.List;
import java.util.Locale;

/** A child of the root and its descendants, from {@code /commands/tenants} of an AdminServer. */
record SubtreeSize(String path, long znodes, long bytes) {
  private static final String FORMAT = "%-38s %10s %14s";

  /** Empty for a server that doesn't report subtrees. */
  static List<SubtreeSize> in(Item page) {
    return page.objects("subtrees").stream()
        .map(
            each -> new SubtreeSize(each.text("path"), each.number("znodes"), each.number("bytes")))
        .toList();
  }

  static void print(Shell shell, List<SubtreeSize> all) throws Console.Stopped {
    if (!shell.json() && !all.isEmpty()) {
      shell.print("");
      String heading = String.format(Locale.ROOT, FORMAT, "SUBTREE", "ZNODES", "BYTES");
      shell.printStyled(shell.console().style().strong(heading));
    }
    for (SubtreeSize each : all) {
      if (shell.json()) {
        shell.printJson(
            Json.object("subtree", each.path, "znodes", each.znodes, "bytes", each.bytes));
      } else {
        shell.print(String.format(Locale.ROOT, FORMAT, each.path, each.znodes, each.bytes));
      }
    }
  }
}
