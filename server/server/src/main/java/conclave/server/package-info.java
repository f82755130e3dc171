/**
 * The server. {@link conclave.server.ConclaveServer} connects its parts, and {@link
 * conclave.server.ServerProcess} runs it as a process.
 *
 * <p>Packages: {@code config} reads zoo.cfg, {@code transport} is the client port, {@code quorum}
 * has the ports between servers, {@code loop} orders and applies transactions, {@code auth}
 * authenticates clients and servers, {@code admin} has four-letter words and metrics, {@code http}
 * the AdminServer and Prometheus. {@code etcd} has the adapters for etcd's port, {@code members}
 * the members' configuration, {@code status} the server's state, and {@code host} the host's files
 * and signals. None of them uses this package.
 *
 * <p>Some of their loggers are named {@code conclave.server.CLASS}, because operators' logging
 * configurations use these names.
 */
@NullMarked
package conclave.server;

import org.jspecify.annotations.NullMarked;
