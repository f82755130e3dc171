/**
 * Finds the servers of an ensemble, and opens connections of every kind to them. Begin with {@link
 * conclave.admin.connection.Target}.
 */
@NullMarked
package conclave.admin.connection;

import org.jspecify.annotations.NullMarked;
