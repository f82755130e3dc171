/** The shell's commands for whole subtrees, and for their quotas. */
@NullMarked
package conclave.cli.shell.subtrees;

import org.jspecify.annotations.NullMarked;
