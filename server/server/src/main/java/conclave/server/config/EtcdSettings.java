package conclave.server.config;

import conclave.server.config.ServerConfig.Etcd;
import conclave.server.config.ServerConfig.Listener;
import java.net.URL;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The settings for clients of etcd. */
final class EtcdSettings {
  private static final Pattern URL = Pattern.compile("https?://([^:/\\s]+|\\[[^]/\\s]+\\]):\\d+");

  private EtcdSettings() {}

  /**
   * @param port null for none
   * @param metricsPort null for none
   */
  static Etcd read(
      SettingLookup options,
      @Nullable Listener port,
      @Nullable Listener metricsPort,
      long quotaBytes) {
    if (port == null && metricsPort != null) {
      options.inFile("etcdMetricsPort").refuse("set etcdClientPort as well, or remove this");
    }
    return new Etcd(
        localByDefault(port),
        localByDefault(metricsPort),
        options.inFile("sslEtcd").flag(false),
        url(options.inFile("etcdAdvertisedClientUrl")),
        quotaBytes,
        options.property("etcdMaxConcurrentStreams").integer(10_000, 1),
        options.property("etcdMaxWatchers").integer(100_000, 1),
        options.property("etcdProgressNotifyInterval").integer(600_000, 1),
        RetentionSettings.read(options));
  }

  /** By default, only this machine can connect, because the ports have no authentication. */
  static @Nullable Listener localByDefault(@Nullable Listener port) {
    return port == null || port.host() != null ? port : new Listener("127.0.0.1", port.port());
  }

  private static @Nullable String url(Setting setting) {
    String text = setting.textOrNull();
    if (text != null && !URL.matcher(text).matches()) {
      setting.refuse("use http://HOST:PORT or https://HOST:PORT, as clients reach this server");
    }
    return text;
  }
}
