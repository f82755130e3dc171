/** Turns between tenants, so that one of them can't hold up the others. */
@NullMarked
package conclave.replica.fairness;

import org.jspecify.annotations.NullMarked;
