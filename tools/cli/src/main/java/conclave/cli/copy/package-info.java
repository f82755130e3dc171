/** The command that copies subtrees. */
@NullMarked
package conclave.cli.copy;

import org.jspecify.annotations.NullMarked;
