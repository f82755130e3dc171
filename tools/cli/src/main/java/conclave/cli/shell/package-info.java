/**
 * The shell, with all commands of ZooKeeper's zkCli and some additional ones. {@link
 * conclave.cli.shell.ShellEntry} is the entry point: it reads the options, and runs commands from
 * arguments, standard input or a terminal.
 *
 * <p>{@link conclave.cli.shell.session.Shell} runs command lines and prints to a {@link
 * conclave.cli.shell.terminal.Console}. There is one implementation for terminals ({@link
 * conclave.cli.shell.terminal.TerminalConsole}), one for pipes, and one for tests. Each command is
 * a class that implements {@link conclave.cli.shell.session.ShellCommand}; {@link
 * conclave.cli.shell.Commands} lists them.
 */
@NullMarked
package conclave.cli.shell;

import org.jspecify.annotations.NullMarked;
