/**
 * Recovery from a lost majority. The entry point is {@link conclave.cli.recover.RecoverCommand}.
 */
@NullMarked
package conclave.cli.recover;

import org.jspecify.annotations.NullMarked;
