/**
 * Authentication and encryption of connections.
 *
 * <p>{@link conclave.server.auth.Identities} determines a client's ids, {@link
 * conclave.server.auth.ClientTls} creates the TLS handlers of the client ports. {@link
 * conclave.state.AclRules} decides what the ids permit. {@link
 * conclave.server.auth.ReloadedContext} loads the TLS stores of servers and commands.
 */
@NullMarked
package conclave.server.auth;

import org.jspecify.annotations.NullMarked;
