/**
 * The client port. The entry point is {@link conclave.server.transport.ClientPort}. A {@link
 * conclave.server.transport.ClientConnection} is the socket of a {@link
 * conclave.replica.session.ClientSession}, which processes its requests. All connections of one
 * event loop share an {@link conclave.server.transport.IoLoop}.
 */
@NullMarked
package conclave.server.transport;

import org.jspecify.annotations.NullMarked;
