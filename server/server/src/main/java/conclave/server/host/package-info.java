/**
 * The server's host: its files, addresses, memory, signals and systemd. Tools begin with {@link
 * conclave.server.host.ServerFiles}.
 */
@NullMarked
package conclave.server.host;

import org.jspecify.annotations.NullMarked;
