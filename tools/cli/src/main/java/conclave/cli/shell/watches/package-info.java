/** The shell's commands for watches. */
@NullMarked
package conclave.cli.shell.watches;

import org.jspecify.annotations.NullMarked;
