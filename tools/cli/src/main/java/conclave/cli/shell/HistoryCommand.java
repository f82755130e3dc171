package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;

@Command(header = "List the last commands with their numbers")
final class HistoryCommand implements ShellCommand {
  /** The same number of commands as in zkCli, including this one. */
  private static final int SHOWN = 11;

  private static final Pattern ADDAUTH =
      Pattern.compile("(?is)(addauth['\"]?\\s++(?!-f\\s)(?:\\w+\\s+)?).+");

  /** Servers ignore the id of an {@code auth} entry, but many tutorials put a password there. */
  private static final Pattern AUTH_ENTRY = Pattern.compile("(\\bauth:[^:,\\s]*:)[^,]+(:\\w+)");

  /** Returns the line with asterisks for its passwords. */
  static String withoutPasswords(String line) {
    return AUTH_ENTRY.matcher(ADDAUTH.matcher(line).replaceFirst("$1***")).replaceAll("$1***$2");
  }

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    List<String> lines = shell.history();
    for (int i = Math.max(0, lines.size() - SHOWN); i < lines.size(); i++) {
      shell.print(i + " - " + withoutPasswords(lines.get(i)));
    }
  }
}
