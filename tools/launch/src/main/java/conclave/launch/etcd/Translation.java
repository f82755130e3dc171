package conclave.launch.etcd;

import conclave.server.config.Environment;
import conclave.server.config.EtcdFlag;
import conclave.server.config.EtcdUrl;
import conclave.server.config.HeapShares;
import conclave.server.config.Setting;
import conclave.server.config.Settings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Translates the flags into settings, except those for the members. */
final class Translation {
  private static final long DEFAULT_QUOTA_BYTES = 2L << 30;

  private static final long PURGE_RESERVE_BYTES = 512L << 20;
  private static final int MAX_ELECTION_MS = 50_000;
  private static final int TICK_MS = 2000;

  private final Arguments arguments;
  private final ConfigLines settings;
  private final TlsTranslation tls;

  Translation(Arguments arguments, ConfigLines settings) {
    this.arguments = arguments;
    this.settings = settings;
    this.tls = new TlsTranslation(arguments, settings);
  }

  /** Adds what a member needs before its first start, which translates all other flags. */
  void addBasics(Environment environment) {
    settings.set(Settings.PATHS_RELATIVE_TO_FILE, true);
    settings.set(Settings.STANDALONE_ENABLED, false);
    settings.set(Settings.RECONFIG_ENABLED, true);
    long electionMs = arguments.number("election-timeout", 1);
    if (electionMs > MAX_ELECTION_MS) {
      arguments.refuse("election-timeout", "use at most " + MAX_ELECTION_MS);
    }
    settings.set(Settings.LEADER_TIMEOUT_MS, electionMs, "election-timeout");
    settings.set(Settings.TICK_TIME, TICK_MS);
    settings.set(Settings.SYNC_LIMIT, Math.max(5, 2 * electionMs / TICK_MS + 1));
    settings.set(Settings.INIT_LIMIT, 60);
    settings.set(Settings.ADMIN_ENABLE_SERVER, false);
    settings.set(Settings.FOUR_LETTER_WORDS, "srvr,mntr");
    settings.set(Settings.AUTOPURGE_PURGE_INTERVAL, 1);
    // With an explicit purge interval, the files stay for that whole interval.
    if (environment.setting(Settings.AUTOPURGE_PURGE_INTERVAL.name()) == null) {
      settings.set(Settings.AUTOPURGE_RESERVE_BYTES, PURGE_RESERVE_BYTES);
    }
    settings.set(Settings.ETCD_CLIENT_URLS, EtcdUrl.joined(clientUrls()), "listen-client-urls");
  }

  void addRest() {
    if (arguments.text("initial-cluster-state").equals("existing")) {
      settings.set(Settings.ETCD_CLUSTER_EXISTS, true);
    }
    addPorts();
    addLimits();
    if (arguments.isOn("unsafe-no-fsync")) {
      settings.set(Settings.FORCE_SYNC, "no");
    }
  }

  private List<EtcdUrl> clientUrls() {
    List<EtcdUrl> urls = new ArrayList<>(arguments.urls("listen-client-urls"));
    urls.addAll(arguments.urls("listen-client-http-urls"));
    return urls;
  }

  private void addPorts() {
    List<EtcdUrl> withClientTls = clientUrls();
    withClientTls.addAll(addUrls(Settings.ETCD_METRICS_URLS, "listen-metrics-urls"));
    addUrls(Settings.ETCD_ADVERTISED_CLIENT_URL, "advertise-client-urls");

    EtcdUrl zookeeper = oneUrl("listen-zookeeper-url");
    EtcdUrl console = oneUrl("listen-console-url");
    if (zookeeper != null) {
      withClientTls.add(zookeeper);
      addPort(zookeeper);
    } else if (console != null) {
      // The console is a client of ZooKeeper's protocol.
      addPort(new EtcdUrl(false, "127.0.0.1", 0));
    }
    if (console != null) {
      withClientTls.add(console);
      settings.set(Settings.CONSOLE_PORT, console.port());
      settings.set(Settings.CONSOLE_ADDRESS, console.host());
      settings.set(Settings.CONSOLE_SSL, console.tls());
    }
    if (withClientTls.stream().anyMatch(EtcdUrl::tls)) {
      tls.addForClients();
    } else {
      tls.checkUnusedForClients();
    }
    addPeerPorts();
  }

  private void addPeerPorts() {
    List<EtcdUrl> urls = addUrls(Settings.ETCD_PEER_URLS, "listen-peer-urls");
    if (urls.stream().anyMatch(EtcdUrl::tls)) {
      tls.addForPeers(urls.stream().allMatch(EtcdUrl::tls));
    } else {
      tls.addForPlainPeers();
    }
  }

  private List<EtcdUrl> addUrls(Setting<?> key, String flag) {
    List<EtcdUrl> urls = arguments.urls(flag);
    if (!urls.isEmpty()) {
      settings.set(key, EtcdUrl.joined(urls), flag);
    }
    return urls;
  }

  private @Nullable EtcdUrl oneUrl(String flag) {
    List<EtcdUrl> urls = arguments.urls(flag);
    if (urls.size() > 1) {
      arguments.refuse(flag, "use one URL");
    }
    return urls.isEmpty() ? null : urls.get(0);
  }

  private void addPort(EtcdUrl url) {
    settings.set(url.tls() ? Settings.SECURE_CLIENT_PORT : Settings.CLIENT_PORT, url.port());
    settings.set(
        url.tls() ? Settings.SECURE_CLIENT_PORT_ADDRESS : Settings.CLIENT_PORT_ADDRESS, url.host());
  }

  private void addLimits() {
    long quotaBytes = arguments.number("quota-backend-bytes", Long.MIN_VALUE);
    // The keys get the share of the znodes.
    long fittingBytes = HeapShares.OF_THIS_JVM.treeBytes();
    settings.set(
        Settings.ETCD_QUOTA_BACKEND_BYTES,
        quotaBytes > 0
            ? quotaBytes
            : quotaBytes == 0 ? Math.min(DEFAULT_QUOTA_BYTES, fittingBytes) : fittingBytes,
        "quota-backend-bytes");
    for (Setting<?> setting : Settings.all()) {
      EtcdFlag flag = setting.etcdFlag();
      Object value = flag == null ? null : valueFor(setting, flag);
      if (flag != null && value != null) {
        settings.set(setting, value, flag.name());
      }
    }
  }

  /** Returns null if the file needs no line for the flag. */
  private @Nullable Object valueFor(Setting<?> setting, EtcdFlag flag) {
    return switch (flag.form()) {
      case TEXT -> arguments.text(flag.name());
      case NUMBER -> Math.min(Integer.MAX_VALUE, arguments.number(flag.name(), 1));
      case LIMIT -> {
        long limit = arguments.number(flag.name(), 0);
        yield limit == 0 ? Integer.MAX_VALUE : Math.min(Integer.MAX_VALUE, limit);
      }
      case DURATION -> timeOrDefault(setting, arguments.durationMs(flag.name()));
      case SECONDS -> timeOrDefault(setting, arguments.number(flag.name(), 0));
    };
  }

  private static @Nullable Object timeOrDefault(Setting<?> setting, long time) {
    Object value = time == 0 ? setting.byDefault() : (int) Math.min(Integer.MAX_VALUE, time);
    // A default needs a line only to take precedence over a system property.
    return setting.isOnlyInFile() && value.equals(setting.byDefault()) ? null : value;
  }
}
