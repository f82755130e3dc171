/**
 * HTTP serving for the AdminServer, metrics, etcd's port and the failover controller.
 *
 * <p>The entry point is {@link conclave.http.HttpPort}, which applies {@link
 * conclave.http.HttpLimits} and TLS, and passes each request to a handler of its {@link
 * conclave.http.Routes}. Handlers run on event loops; those that block use a {@link
 * conclave.http.PageThread}. A {@link conclave.http.Metric} is declared once, and written by {@link
 * conclave.http.PrometheusText}.
 *
 * <p>The module is a thin layer on Netty's codec, because the JDK's HTTP server has no limit for
 * slow clients.
 *
 * <p><b>The idle timeout applies only between requests,</b> so it doesn't end a watch or a wait for
 * a lock. At the limit for connections, the server closes the connection that has been idle
 * longest. So slow clients can't lock out health probes.
 *
 * <p><b>Each metric is an enum constant,</b> from which both {@code mntr} and Prometheus's format
 * are produced. Prometheus's Java client would need a second registry of the same metrics.
 *
 * <p><b>{@link conclave.http.TextFiles} decodes the text files of all modules,</b> and {@link
 * conclave.http.YamlMap} reads Conclave's own YAML files. They need a library, and this is the only
 * module outside the core that the server, {@code failover} and the tools all use.
 *
 * <p><b>The jar of {@code failover} contains shaded copies of {@code http} and Netty.</b> An
 * application may have Netty 4.1 for ZooKeeper's client, and the HTTP codec of Netty 4.2 doesn't
 * work with that. The module {@code http} is therefore not a public API.
 */
@NullMarked
package conclave.http;

import org.jspecify.annotations.NullMarked;
