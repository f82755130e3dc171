/** The commands {@code init} and {@code cert}. */
@NullMarked
package conclave.cli.secure;

import org.jspecify.annotations.NullMarked;
