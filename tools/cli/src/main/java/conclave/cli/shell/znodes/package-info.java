/** The shell's commands for single znodes. */
@NullMarked
package conclave.cli.shell.znodes;

import org.jspecify.annotations.NullMarked;
