/**
 * What the members support, and the offers that depend on it. The entry point is {@link
 * conclave.replica.features.Announcements}.
 */
@NullMarked
package conclave.replica.features;

import org.jspecify.annotations.NullMarked;
