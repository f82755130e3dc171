/**
 * Changes of members in steps that keep the quorum, for {@code conclave member} and for etcd's
 * member calls. The entry point is {@link conclave.consensus.members.MemberProcedure}.
 */
@NullMarked
package conclave.consensus.members;

import org.jspecify.annotations.NullMarked;
