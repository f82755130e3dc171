package conclave.cli.shell.session;

import conclave.cli.common.CommandFailure;
import conclave.cli.shell.terminal.Console;

/**
 * A command of the shell. Its options and arguments are fields with picocli's annotations. {@link
 * OneCommand} runs the same classes for commands such as {@code conclave get}.
 */
public interface ShellCommand {
  /**
   * Runs the command.
   *
   * @throws CommandFailure if the command fails, with a message for the user
   * @throws Console.Stopped if the user has stopped the command
   */
  void run(Shell shell) throws CommandFailure, Console.Stopped;
}
