/**
 * The ports between servers: the election port for notifications, and the quorum port between
 * learners and their leader. This package transports messages; the replica interprets them.
 *
 * <p>The entry point is {@link conclave.server.quorum.QuorumNetwork}. Everything runs on the
 * replica's event loop, which has no clients, so that clients can't delay heartbeats. The replica
 * is notified as a {@link conclave.replica.PeerListener}. Name look-ups, Kerberos and TLS
 * handshakes use separate threads.
 */
@NullMarked
package conclave.server.quorum;

import org.jspecify.annotations.NullMarked;
