/**
 * Finds the servers of an ensemble, and opens connections of every kind to them. Begin with {@link
 * conclave.admin.target.Target}.
 */
@NullMarked
package conclave.admin.target;

import org.jspecify.annotations.NullMarked;
