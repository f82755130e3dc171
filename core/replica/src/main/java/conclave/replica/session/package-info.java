/**
 * The server's side of client connections, without I/O. A {@link
 * conclave.replica.session.ClientSession} processes the requests of one client and sends its
 * replies and events in order. The sessions of one event loop share a {@link
 * conclave.replica.session.SessionLoop}.
 *
 * <p>The server runs them with sockets, the simulator with simulated ones. Both extend {@code
 * SessionLoop} and implement {@link conclave.replica.session.ClientLink}.
 */
@NullMarked
package conclave.replica.session;

import org.jspecify.annotations.NullMarked;
