/**
 * The decisions about connections between members: which address is dialled, which connection is
 * kept, and whose configuration counts. The host supplies sockets and timers. The entry points are
 * {@link conclave.replica.peers.ElectionPeers} and {@link conclave.replica.peers.LearnerAdmission}.
 *
 * <p>Without TLS or SASL, any host that reaches the election port or the quorum port can claim to
 * be server 2. ZooKeeper accepts the claim, and closes the connection of the real server 2. The
 * following rules keep such connections from displacing members. The package {@code
 * conclave.server.quorum} owns the sockets.
 *
 * <h2>Competing connections</h2>
 *
 * <p><b>A new connection with a member's id doesn't replace a working one.</b> The server first
 * tests the existing connection, and replaces it only if it is dead. On the election port, it sends
 * a question and waits up to a second. On the quorum port, it waits a tick for the next packet. It
 * skips the test if only the new connection comes from the member's address.
 *
 * <p><b>A request to connect back doesn't close a working connection.</b> Of two servers, the one
 * with the higher id opens the election connection. The other one only connects to ask for that. In
 * ZooKeeper, this request closes the existing connection.
 *
 * <p><b>Servers outside the configuration may connect,</b> because they may be new members. The
 * election port accepts 16 of them, and the quorum port 1,000. A server connects back only to their
 * source address. It never dials an address from their greeting, which could name any host.
 *
 * <h2>Addresses</h2>
 *
 * <p><b>An election doesn't depend on name servers.</b> Each attempt to connect looks up the name
 * on a separate thread ({@code names.HostResolver}); Kerberos has its own threads, too. If the
 * look-up fails or takes more than 100 ms, the attempt uses the host's last known addresses. These
 * are only in memory, so a starting server needs its name servers. Another server may have taken
 * over such an address. Three rules limit that risk:
 *
 * <ul>
 *   <li>A failed look-up is repeated until it succeeds. The connection is closed if the host has
 *       moved.
 *   <li>A vote or a request to connect back triggers another look-up, at most once a second. A
 *       frozen process at the old address would otherwise keep the connection open.
 *   <li>If a name was deleted, its last addresses are forgotten as soon as none accepts a
 *       connection.
 * </ul>
 *
 * <p><b>All ports share what is known about a member's address</b> ({@code MemberLocation}). One
 * source is the name servers. The other is the source address of an election connection that has
 * proved its membership, by SASL or by a certificate for that member's host. Knowing the ensemble's
 * id is no proof, because a member sends that id in every answer.
 *
 * <p><b>A member adopts a configuration only from a listed address, or from a sender with such a
 * proof.</b> Without authentication, it can't tell a new member from any other host: every host can
 * connect as an observer, and read everything that the members know. So a member that has missed a
 * change may need the operator's help.
 */
@NullMarked
package conclave.replica.peers;

import org.jspecify.annotations.NullMarked;
