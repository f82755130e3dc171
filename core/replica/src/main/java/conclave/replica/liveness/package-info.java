/**
 * What a member does while its leader or its disk doesn't answer. The entry point is {@link
 * conclave.replica.liveness.ElectionPause}.
 */
@NullMarked
package conclave.replica.liveness;

import org.jspecify.annotations.NullMarked;
