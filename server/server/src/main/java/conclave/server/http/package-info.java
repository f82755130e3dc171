/**
 * The pages for operators: {@link conclave.server.http.AdminSite} has the commands of ZooKeeper's
 * AdminServer, {@link conclave.server.http.PrometheusSite} the metrics.
 *
 * <p>Connections use the server's event loops; pages are created in separate threads, so that a
 * large one doesn't delay clients.
 */
@NullMarked
package conclave.server.http;

import org.jspecify.annotations.NullMarked;
