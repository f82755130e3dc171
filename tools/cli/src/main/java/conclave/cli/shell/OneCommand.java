package conclave.cli.shell;

import conclave.admin.connection.Target;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.DurationOption;
import conclave.cli.common.ExitCode;
import conclave.cli.common.StandardOutput;
import conclave.cli.common.TargetOptions;
import conclave.cli.common.Timeouts;
import conclave.cli.history.PastRead;
import conclave.cli.shell.session.Format;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import conclave.cli.shell.terminal.PipeConsole;
import conclave.cli.shell.znodes.GetCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a single shell command in its own session, for commands such as {@code conclave get}. */
@Command
public final class OneCommand implements Callable<Integer> {
  private static final String READ_ONLY = "--read-only";

  @Mixin TargetOptions connection = new TargetOptions();

  @Option(names = "--json", order = 101, description = "Print the result as JSON.")
  boolean json;

  @Option(
      names = {"--timeout", "-timeout"},
      paramLabel = "DURATION",
      converter = DurationOption.Millis.class,
      order = 102,
      description = "Session timeout; a bare number means milliseconds. Default: 30s.")
  Duration sessionTimeout = Duration.ofSeconds(30);

  @Option(
      names = {"--wait"},
      paramLabel = "DURATION",
      converter = DurationOption.Seconds.class,
      order = 103,
      description =
          "Retry for this time if no server answers. Default: one attempt at each server.")
  Duration wait = Duration.ZERO;

  @Option(
      names = {"-r", READ_ONLY},
      order = 104,
      description = "Accept a server that has lost its quorum.")
  boolean readOnly;

  @Spec @Nullable CommandSpec spec;

  private final Commands commands;
  private final ShellCommand command;
  private final PastRead past = new PastRead();

  private OneCommand(ShellCommand command, Commands commands) {
    this.command = command;
    this.commands = commands;
  }

  /** Returns the command with this name, extended by the session options. */
  public static CommandSpec of(String name) {
    Commands commands = Commands.all("", System::getenv);
    CommandSpec command = commands.spec(name);
    OneCommand one = new OneCommand((ShellCommand) command.userObject(), commands);
    CommandSpec spec = CommandSpec.forAnnotatedObject(one);
    if (one.command instanceof GetCommand) {
      spec.addMixin("past", CommandSpec.forAnnotatedObject(one.past));
    }
    if (command.findOption("-r") != null) {
      OptionSpec readOnly = spec.findOption(READ_ONLY);
      spec.remove(readOnly).addOption(OptionSpec.builder(readOnly).names(READ_ONLY).build());
    }
    spec.addMixin("command", command).name(name).preprocessor(new OptionsFirst());
    spec.usageMessage().customSynopsis(new String[0]);
    return spec;
  }

  /**
   * Reads the usual arguments of {@code get}, a path and its servers, without picocli, which would
   * take half of the run time.
   *
   * @return null for other arguments
   */
  public static @Nullable OneCommand getWithoutParser(String... arguments) {
    List<String> rest = new ArrayList<>(List.of(arguments));
    TargetOptions connection = TargetOptions.takeUsual(rest);
    if (rest.size() != 1 || !rest.get(0).startsWith("/")) {
      return null;
    }
    OneCommand one = new OneCommand(GetCommand.of(rest.get(0)), Commands.none());
    one.connection = connection;
    return one;
  }

  /** Whether the shell has a command with this name. */
  public static boolean isInShell(String name) {
    return Commands.all("", System::getenv).has(name);
  }

  @Override
  public Integer call() throws CommandFailure {
    int timeoutMs = Timeouts.positiveMs("--timeout", sessionTimeout);
    long waitMs = Timeouts.ms("--wait", wait);
    Target target =
        connection
            .target()
            .with(options ->
                options
                    .withSessionTimeoutMs(timeoutMs)
                    .withFirstConnectWithinMs(waitMs)
                    .withAcceptReadOnly(readOnly)
                    .withRenewSession(false));
    Console console = new PipeConsole(StandardOutput.open(false), System.err);
    Format format = json ? Format.PLAIN_JSON : Format.PLAIN;
    try (Shell shell = new Shell(console, target, commands, format, false)) {
      if (past.isRequested() && command instanceof GetCommand get && spec != null) {
        // A key keeps its trailing slashes.
        String typed = spec.positionalParameters().get(0).originalStringValues().get(0);
        return shell.runOnly(unconnected -> get.printPast(unconnected, past, typed), spec);
      }
      return shell.runOnly(command, spec);
    } catch (Console.Stopped e) {
      return e.isInterrupted() ? Shell.INTERRUPTED : ExitCode.DONE;
    }
  }
}
