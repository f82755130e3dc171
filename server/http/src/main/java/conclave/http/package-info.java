/**
 * HTTP serving for the AdminServer, metrics, etcd's port and the failover controller.
 *
 * <p>A {@link conclave.http.Metric} is declared once, and written by {@link
 * conclave.http.PrometheusText}.
 */
@NullMarked
package conclave.http;

import org.jspecify.annotations.NullMarked;
