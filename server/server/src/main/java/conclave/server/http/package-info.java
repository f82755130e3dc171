/**
 * The pages for operators: {@link conclave.server.http.AdminSite} has the commands of ZooKeeper's
 * AdminServer, {@link conclave.server.http.PrometheusSite} the metrics.
 *
 * <p>Connections use the server's event loops; pages are created in separate threads, so that a
 * large one doesn't delay clients.
 *
 * <p>The AdminServer is on by default, as in ZooKeeper, because existing health checks use it. New
 * operators don't expect it, so a server only warns if port 8080 is in use. The AdminServer opens
 * before the client port, so it is ready for scripts that wait for the client port.
 *
 * <p>A request may have at most 64 KiB, unless it uploads a snapshot. It must arrive within 30 s,
 * plus a second for every 64 KiB.
 */
@NullMarked
package conclave.server.http;

import org.jspecify.annotations.NullMarked;
