package conclave.server.config;

import conclave.server.config.ServerConfig.Listener;

/**
 * A port for etcd's clients, or for their probes and metrics.
 *
 * @param tls whether it accepts only TLS
 */
public record EtcdListener(Listener address, boolean tls) {}
