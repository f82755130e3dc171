/** The account of the memory that a job needs for stored data. */
@NullMarked
package conclave.admin.memory;

import org.jspecify.annotations.NullMarked;
