/**
 * The members' configuration, in its files and as it changes. The entry points are {@link
 * conclave.server.members.DynamicConfiguration} and, for tools, {@link
 * conclave.server.members.StoredMembers}.
 */
@NullMarked
package conclave.server.members;

import org.jspecify.annotations.NullMarked;
