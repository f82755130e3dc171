/**
 * HTTP ports: the commands of ZooKeeper's AdminServer, and metrics for Prometheus.
 *
 * <p>The entry point is {@link conclave.server.http.HttpPort}, which serves a {@link
 * conclave.server.http.Site}. Connections use the server's event loops; pages are created in
 * separate threads, so that a large one doesn't delay clients. A request body that may exceed the
 * memory is an {@link conclave.server.http.Upload}.
 */
@NullMarked
package conclave.server.http;

import org.jspecify.annotations.NullMarked;
