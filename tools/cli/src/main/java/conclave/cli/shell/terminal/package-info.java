/** Where the shell prints: a terminal, or a pipe. */
@NullMarked
package conclave.cli.shell.terminal;

import org.jspecify.annotations.NullMarked;
