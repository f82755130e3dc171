/**
 * The ports between servers: the election port for notifications, and the quorum port between
 * learners and their leader. This package transports messages; the replica interprets them.
 *
 * <p>The entry point is {@link conclave.server.quorum.QuorumNetwork}. Everything runs on the
 * replica's event loop, which has no clients, so that clients can't delay heartbeats. The replica
 * is notified as a {@link conclave.replica.PeerListener}. Name look-ups, Kerberos and TLS
 * handshakes use separate threads.
 *
 * <p><b>Connections that haven't identified themselves are limited</b> to 256 for a port and 128
 * for an address, or fewer with a low limit for open files. At the limit, an old connection is
 * closed for each new one.
 *
 * <p><b>Buffers grow with the bytes that arrive,</b> and not with the length that a message
 * announces. A learner that leaves too much data unread is disconnected. Snapshots don't count for
 * that, because the leader produces them only as fast as the learner reads.
 *
 * <p><b>A handshake never waits for the network while it holds the TLS engine's lock.</b> The
 * replica needs that lock to close a connection, and would block. So host names and revocations are
 * checked after the handshake, before any data is passed on ({@code auth.CheckedSslHandler}). A
 * peer whose certificate is for another host sees a closed connection instead of a TLS alert.
 *
 * <p><b>A slow handshake may continue</b> for up to two minutes, or on the quorum port until the
 * learner gives up. On a busy machine, starting again would only add load.
 */
@NullMarked
package conclave.server.quorum;

import org.jspecify.annotations.NullMarked;
