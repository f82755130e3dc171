/**
 * Decides whether two members have the same history. The entry points are {@link
 * conclave.replica.identity.LeaderCheck} on a learner and {@link
 * conclave.replica.identity.LearnerCheck} on a leader.
 */
@NullMarked
package conclave.replica.identity;

import org.jspecify.annotations.NullMarked;
