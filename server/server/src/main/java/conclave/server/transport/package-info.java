/**
 * The client port. The entry point is {@link conclave.server.transport.ClientPort}. A {@link
 * conclave.server.transport.ClientConnection} is the socket of a {@link
 * conclave.replica.session.ClientSession}, which processes its requests. All connections of one
 * event loop share an {@link conclave.server.transport.IoLoop}.
 *
 * <p><b>An event loop polls its sockets for up to 50 µs after a read</b> ({@code
 * LingeringSelectStrategy}). Waking a sleeping loop takes longer than answering a read, so polling
 * cuts sequential reads from 74 µs to 21 µs. A shorter poll would end before the client's core has
 * woken up. The loop doesn't poll while a write is in flight, because the thread that waits for the
 * disk or the leader needs the core. A poll that finds no request wastes 50 µs of a core, so the
 * loop skips the following polls.
 */
@NullMarked
package conclave.server.transport;

import org.jspecify.annotations.NullMarked;
