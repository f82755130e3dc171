package conclave.cli.pages;

import conclave.cli.common.HelpLayout;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Help;

/** The commands as {@code conclave --help} lists them, grouped by purpose. */
public enum CommandGroups {
  SERVERS(
      "Run servers",
      "demo",
      "server",
      "etcd",
      "container",
      "ensemble",
      "status",
      "health",
      "console",
      "member",
      "failover"),
  CAUSES("Find causes", "top", "du", "report"),
  SECURITY("Secure and share an ensemble", "init", "cert", "tenant"),
  ZNODES(
      "Read and write znodes and keys",
      "get",
      "set",
      "create",
      "delete",
      "ls",
      "stat",
      "copy",
      "key",
      "shell"),
  COORDINATION("Coordinate processes", "lock", "elect", "barrier", "nameservice"),
  HISTORY("Back up, restore and undo", "backup", "restore", "recover", "history", "undo"),
  FILES("Work with a server's files", "log", "snapshot", "purge", "reset-member"),
  TOOLS("Other", "completion", "simulate", "bench");

  private static final int WIDTH = 13;

  private final String title;
  private final List<String> commands;

  CommandGroups(String title, String... commands) {
    this.title = title;
    this.commands = List.of(commands);
  }

  String title() {
    return title;
  }

  public List<String> commands() {
    return commands;
  }

  /** Returns the command list for the help, which replaces picocli's own. */
  public static String text(Help help) {
    StringBuilder text = new StringBuilder();
    for (CommandGroups group : values()) {
      text.append(text.isEmpty() ? "" : System.lineSeparator());
      text.append("  ").append(help.colorScheme().ansi().string("@|bold " + group.title + "|@"));
      text.append(System.lineSeparator());
      for (String command : group.commands) {
        text.append("    ").append(help.colorScheme().commandText(command));
        text.append(" ".repeat(WIDTH - command.length()));
        CommandLine line = Objects.requireNonNull(help.commandSpec().subcommands().get(command));
        text.append(HelpLayout.summary(line.getCommandSpec()));
        text.append(System.lineSeparator());
      }
    }
    return text.toString();
  }
}
