/**
 * What is slow, hot and growing in an ensemble, why sessions have ended, and what has happened.
 * {@link conclave.admin.activity.ActivityClient} asks the members, {@link
 * conclave.admin.activity.Activity} joins their lists, and {@link conclave.admin.activity.Causes}
 * names what needs attention.
 */
@NullMarked
package conclave.admin.activity;

import org.jspecify.annotations.NullMarked;
