/**
 * What the members of an ensemble store about identities below {@code /zookeeper}: {@link
 * conclave.protocol.security.Withdrawals}, and the secret of {@link
 * conclave.protocol.security.SessionBinding}. Also the readers of PEM files, which servers and the
 * client share. This package is no API.
 *
 * <h2>Withdrawals</h2>
 *
 * <p>CRLs and OCSP need a service or a file on each host. They are also checked only in a
 * handshake, so open connections would continue. So the list of withdrawals is the znode {@code
 * /zookeeper/withdrawn}. The list applies only with {@code protect.root}, because any client could
 * otherwise create it.
 *
 * <p><b>An entry names a subject and a generation.</b> The operator wants to withdraw all earlier
 * certificates of a name. Dates can't express that, because certificates are backdated. Neither can
 * a list of serial numbers, because not all issued ones are on record. So a serial number consists
 * of a marker, a generation of 32 bits, and 96 random bits. A certificate without the marker has
 * generation 0. An entry gives the first valid generation of a name. Two lists are merged by taking
 * the higher generation for each name.
 *
 * <p>A new generation is higher than all known ones, and at least the number of seconds since the
 * start of 2026. This matters if two administrators have copies of the CA's folder. A withdrawal
 * from an outdated copy then also covers the certificates that the other copy has issued. Servers
 * never compare a generation with their clock.
 *
 * <p><b>A member updates its list while it holds the tree's lock.</b> So no client can read a state
 * whose withdrawals the member doesn't enforce yet, even right after the member has caught up.
 *
 * <p><b>A withdrawn client's sessions expire, and aren't closed at once.</b> The client can't
 * connect, so it couldn't learn that its session has ended. It may rely on its locks until its
 * timeout has passed.
 *
 * <p>The list is UTF-8 text, and tabs separate its fields. Readers skip lines of any other form.
 *
 * <ul>
 *   <li>{@code certificate NAME GENERATION ended [HEIR]}: all certificates issued for this name are
 *       withdrawn. HEIR is the application that has taken its place in the ACLs.
 *   <li>{@code certificate NAME GENERATION replaced}: certificates from this generation on are
 *       valid.
 *   <li>{@code password USER:HASH}: this {@code digest} password is refused.
 * </ul>
 *
 * <h2>Bound sessions</h2>
 *
 * <p><b>A session is bound to a certificate's name by its password.</b> The password is an HMAC of
 * the session id and that name, under a secret in {@code /zookeeper/sessions}. A client with
 * another name therefore can't resume the session. A marker in the id's second byte shows which
 * kind of password to expect, so members store nothing for each session. Storing the name with the
 * session would change ZooKeeper's formats of logs and snapshots. A hash of the name inside the id
 * would leave too few bits to keep ids unique.
 */
@NullMarked
package conclave.protocol.security;

import org.jspecify.annotations.NullMarked;
