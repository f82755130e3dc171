/**
 * What is slow, hot and growing on this server, why sessions have ended, and what has happened.
 * Other threads report to {@link conclave.server.activity.ActivityInbox}; {@link
 * conclave.server.activity.ActivityLog} keeps the lists, in bounded memory and without values.
 */
@NullMarked
package conclave.server.activity;

import org.jspecify.annotations.NullMarked;
