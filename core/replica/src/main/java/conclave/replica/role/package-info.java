/**
 * A member in its roles: standalone, looking, leading and learning. The entry point is {@link
 * conclave.replica.role.Replica}.
 */
@NullMarked
package conclave.replica.role;

import org.jspecify.annotations.NullMarked;
