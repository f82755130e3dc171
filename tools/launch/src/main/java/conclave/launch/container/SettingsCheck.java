package conclave.launch.container;

import conclave.http.TextFiles;
import conclave.launch.LaunchException;
import conclave.server.auth.ClientTls;
import conclave.server.auth.QuorumSasl;
import conclave.server.auth.QuorumTls;
import conclave.server.auth.SaslLogin;
import conclave.server.config.ConfigException;
import conclave.server.config.Environment;
import conclave.server.config.ServerConfig;
import conclave.server.config.ServerConfig.Listener;
import conclave.server.config.TlsPort;
import conclave.server.config.ZooCfg;
import conclave.server.host.ServerFiles;
import conclave.server.members.DynamicConfiguration;
import conclave.server.names.HostResolver;
import conclave.server.names.NameService;
import conclave.storage.DataDirectoryException;
import conclave.storage.RealDisk;
import conclave.storage.recovery.Storage;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the settings that would stop a start. Opens no port, and writes nothing. */
public final class SettingsCheck {
  private static final Pod ANY_POD = new Pod("conclave", 1, "invalid", 1, 0, null);

  private SettingsCheck() {}

  /**
   * Throws what a start of this server would throw, except for ports in use and the content of its
   * data files.
   */
  public static void run(ServerConfig config) throws IOException {
    checkPortsDiffer(config);
    checkTls(config, tls -> true);
    checkSasl(config);
    Storage.checkForStart(ServerFiles.options(config), new RealDisk());
    checkWritable(config.directories().dataDir());
    checkWritable(config.directories().dataLogDir());
    if (config.ensemble().isDistributed() && config.ensemble().reconfigEnabled()) {
      var unused = new DynamicConfiguration(config);
    }
  }

  /**
   * Checks a pod's settings, without a volume or the network. A missing file is no fault, because
   * the check precedes the secrets of its upgrade.
   *
   * @param properties the JVM's
   */
  public static void run(Environment environment, Map<String, String> properties)
      throws LaunchException {
    Variables variables = new Variables(environment.variables());
    try {
      ServerConfig config =
          ZooCfg.withoutFile(
              PodStart.settingsOf(ANY_POD, Image.of(variables).settings(variables)),
              properties,
              environment.with(Environment.MY_ID, String.valueOf(ANY_POD.id())));
      checkTls(config, SettingsCheck::hasAllFiles);
      String jaas = properties.get(ContainerSetup.JAAS_FILE);
      if (jaas == null || worksOffline(Path.of(jaas))) {
        checkSasl(config);
      }
    } catch (ConfigException | IOException e) {
      throw Variables.invalid("A server wouldn't start with these settings: " + e.getMessage());
    }
  }

  private static void checkTls(ServerConfig config, Predicate<ServerConfig.Tls> isChecked)
      throws IOException {
    for (TlsPort port : TlsPort.values()) {
      ServerConfig.Tls tls = port.settings(config);
      boolean isOff = port == TlsPort.ADMIN_SERVER && !config.adminServer().enabled();
      if (tls == null || isOff || !isChecked.test(tls)) {
        continue;
      }
      if (port == TlsPort.MEMBERS) {
        try (HostResolver resolver = new HostResolver(NameService.SYSTEM)) {
          new QuorumTls(tls, Set::of, resolver).close();
        }
      } else {
        new ClientTls(tls).close();
      }
    }
  }

  private static void checkPortsDiffer(ServerConfig config) throws BindException {
    ServerConfig.Ports ports = config.ports();
    ServerConfig.AdminServer admin = config.adminServer();
    List<InetSocketAddress> earlier = new ArrayList<>();
    for (Listener listener :
        Arrays.asList(
            ports.client() == null ? ports.secureClient() : ports.client(),
            ports.etcd().port(),
            admin.enabled() && admin.portGiven()
                ? new Listener(admin.address(), admin.port())
                : null)) {
      if (listener != null && listener.port() > 0) {
        InetSocketAddress address = listener.toSocketAddress();
        if (earlier.stream().anyMatch(other -> overlap(address, other))) {
          throw new BindException("The port " + listener.port() + " is set twice");
        }
        earlier.add(address);
      }
    }
  }

  private static boolean overlap(InetSocketAddress one, InetSocketAddress other) {
    return one.getPort() == other.getPort()
        && (one.equals(other)
            || Stream.of(one, other)
                .anyMatch(each -> !each.isUnresolved() && each.getAddress().isAnyLocalAddress()));
  }

  private static void checkWritable(Path directory) {
    Path nearest = directory.toAbsolutePath().resolve("version-2");
    while (!Files.exists(nearest) && nearest.getParent() != null) {
      nearest = nearest.getParent();
    }
    if (!Files.isDirectory(nearest) || !Files.isWritable(nearest)) {
      throw new DataDirectoryException(
          "cannot use the data directory %s: this user can't create files in %s"
              .formatted(directory, nearest));
    }
  }

  private static boolean hasAllFiles(ServerConfig.Tls tls) {
    return exists(tls.keyStore())
        && exists(tls.trustStore())
        && Stream.of(tls.connectingKeyStore(), tls.connectingTrustStore())
            .allMatch(store -> store.location() == null || exists(store));
  }

  private static boolean exists(ServerConfig.Store store) {
    return store.location() != null && Files.exists(store.location());
  }

  private static boolean worksOffline(Path jaas) throws IOException {
    return Files.exists(jaas) && !TextFiles.latin1(jaas).contains("Krb5LoginModule");
  }

  private static void checkSasl(ServerConfig config) throws IOException {
    SaslLogin.open(config.security());
    if (config.ensemble().isDistributed() && config.ensemble().security().saslEnabled()) {
      try (HostResolver resolver = new HostResolver(NameService.SYSTEM)) {
        QuorumSasl.open(config.ensemble().security(), Set::of, resolver).close();
      }
    }
  }
}
