/**
 * The Java client. {@link conclave.client.ConclaveClient} is the entry point.
 *
 * <p>One event loop thread owns a client: its {@link conclave.client.Session} continues through
 * many {@link conclave.client.Connection}s, and no other thread uses them. Futures complete and
 * listeners run on that thread, in the order of the server's answers. A callback that blocks it
 * blocks the client.
 */
@NullMarked
package conclave.client;

import org.jspecify.annotations.NullMarked;
