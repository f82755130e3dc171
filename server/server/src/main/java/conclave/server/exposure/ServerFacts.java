package conclave.server.exposure;

import conclave.server.config.ServerConfig;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What determines a server's exposure.
 *
 * @param hasEtcdUsers whether {@code auth enable} has run
 * @param sharesAuthority whether the ports for clients and for members trust a common authority
 * @param properties those of the JVM
 */
public record ServerFacts(
    ServerConfig config,
    Bound bound,
    boolean hasEtcdUsers,
    boolean sharesAuthority,
    Optional<Instant> certificateExpiry,
    Optional<Instant> dueCertificateExpiry,
    Map<?, ?> properties,
    Instant now) {

  /**
   * The ports on which the server listens; -1 for none.
   *
   * @param etcdHost null for all addresses. A default port for etcd isn't in the configuration.
   */
  public record Bound(
      int client,
      int secureClient,
      int etcd,
      @Nullable String etcdHost,
      int etcdMetrics,
      int admin,
      int metrics) {}
}
