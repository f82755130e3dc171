/**
 * Reports what an ensemble leaves open. Begin with {@link conclave.admin.security.SecurityReport}.
 */
@NullMarked
package conclave.admin.security;

import org.jspecify.annotations.NullMarked;
