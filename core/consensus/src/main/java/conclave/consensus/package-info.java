/**
 * Leader election and atomic broadcast (ZAB 1.0), as functions of their input. Uses no thread,
 * clock, socket, file, random source or logger, and doesn't know the content of transactions.
 *
 * <p>Entry points:
 *
 * <ul>
 *   <li>{@link conclave.consensus.Election} finds a leader.
 *   <li>{@link conclave.consensus.Leading} and {@link conclave.consensus.Following} are the two
 *       sides of the broadcast, over a {@link conclave.consensus.History}. {@link
 *       conclave.consensus.Hosting} is a follower that observers are connected to.
 *   <li>{@link conclave.consensus.Memberships} has the configurations, each with its {@link
 *       conclave.consensus.Quorum}.
 * </ul>
 */
@NullMarked
package conclave.consensus;

import org.jspecify.annotations.NullMarked;
