/** The shell's commands for the servers' load and members. */
@NullMarked
package conclave.cli.shell.servers;

import org.jspecify.annotations.NullMarked;
