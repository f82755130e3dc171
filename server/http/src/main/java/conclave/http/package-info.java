/**
 * HTTP serving for the AdminServer, metrics, etcd's port and the failover controller.
 *
 * <p>The entry point is {@link conclave.http.HttpPort}, which applies {@link
 * conclave.http.HttpLimits} and TLS, and passes each request to a handler of its {@link
 * conclave.http.Routes}. Handlers run on event loops; those that block use a {@link
 * conclave.http.PageThread}. A {@link conclave.http.Metric} is declared once, and written by {@link
 * conclave.http.PrometheusText}.
 */
@NullMarked
package conclave.http;

import org.jspecify.annotations.NullMarked;
