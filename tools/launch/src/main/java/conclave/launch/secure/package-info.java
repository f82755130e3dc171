/**
 * Creates the files of a secure ensemble, and gives its applications access. Begin with {@link
 * conclave.launch.secure.OperatorFolder}.
 */
@NullMarked
package conclave.launch.secure;

import org.jspecify.annotations.NullMarked;
