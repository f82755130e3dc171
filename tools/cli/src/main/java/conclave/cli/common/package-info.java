/**
 * Classes shared by all commands: exit codes ({@link conclave.cli.common.ExitCode}), errors ({@link
 * conclave.cli.common.CommandFailure}, {@link conclave.cli.common.Explain}), and parsers and
 * formatters for ZooKeeper's text formats.
 */
@NullMarked
package conclave.cli.common;

import org.jspecify.annotations.NullMarked;
