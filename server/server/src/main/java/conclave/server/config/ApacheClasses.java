package conclave.server.config;

import conclave.server.config.ServerConfig.MetricsProvider;
import java.util.Map;

/** The ZooKeeper classes that a configuration may name, and their equivalents in Conclave. */
final class ApacheClasses {

  private static final String AUTH = "org.apache.zookeeper.server.auth.";

  /** Authentication schemes by class name. */
  static final Map<String, String> AUTH_PROVIDERS =
      Map.of(
          AUTH + "DigestAuthenticationProvider", "digest",
          AUTH + "IPAuthenticationProvider", "ip",
          AUTH + "X509AuthenticationProvider", "x509",
          AUTH + "SASLAuthenticationProvider", "sasl",
          AUTH + "EnsembleAuthenticationProvider", "ensemble");

  static final Map<String, MetricsProvider> METRICS_PROVIDERS =
      Map.of(
          "org.apache.zookeeper.metrics.impl.DefaultMetricsProvider", MetricsProvider.DEFAULT,
          "org.apache.zookeeper.metrics.impl.NullMetricsProvider", MetricsProvider.NONE,
          "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
              MetricsProvider.PROMETHEUS);

  /** Both classes select Conclave's only transport. */
  static final Map<String, String> CONNECTION_FACTORIES =
      Map.of(
          "org.apache.zookeeper.server.NIOServerCnxnFactory", "",
          "org.apache.zookeeper.server.NettyServerCnxnFactory", "");

  static final Map<String, String> AUDIT_LOGGERS =
      Map.of("org.apache.zookeeper.audit.Slf4jAuditLogger", "");

  private ApacheClasses() {}
}
