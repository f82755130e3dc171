package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.TargetOptions;
import conclave.harness.Await;
import conclave.harness.Certificates;
import conclave.harness.FreePorts;
import conclave.launch.etcd.EtcdStart;
import conclave.replica.Serving;
import conclave.server.ConclaveServer;
import conclave.server.config.ServerConfig;
import conclave.server.config.ZooCfg;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;
import picocli.CommandLine;

/** Servers in this JVM, which are started in one of the ways that the manual describes. */
final class KindOfEnsemble implements AutoCloseable {
  enum Kind {
    /** A standalone server with the settings of ZooKeeper's sample. */
    SAMPLE,
    INIT,
    ETCD,
    ETCD_WITH_TLS;

    boolean isEtcd() {
      return this == ETCD || this == ETCD_WITH_TLS;
    }
  }

  final Kind kind;
  final Path home;
  final int port = FreePorts.next();
  final int peerPort = FreePorts.next();
  final List<ConclaveServer> servers = new ArrayList<>();

  /** How commands reach the first server. */
  final List<String> options = new ArrayList<>();

  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  KindOfEnsemble(Kind kind, Path home) throws Exception {
    this.kind = kind;
    this.home = Files.createDirectories(home);
    try {
      switch (kind) {
        case SAMPLE -> startSample();
        case INIT -> startFromInit();
        case ETCD, ETCD_WITH_TLS -> startAsEtcd();
      }
      awaitService();
    } catch (Exception | AssertionError e) {
      close();
      throw e;
    }
  }

  static String host(int id) {
    return "127.0.0." + id;
  }

  String address(int id) {
    return host(id) + ":" + port;
  }

  /** The first server's configuration. */
  Path config() {
    return home.resolve(host(1) + "/zoo.cfg");
  }

  Path dataDir() {
    return servers.get(0).config().directories().dataDir();
  }

  /** Restarts all members from {@code conclave init}, after a change of their files. */
  void restart(Executable change) throws Throwable {
    servers.parallelStream().forEach(ConclaveServer::close);
    servers.clear();
    change.execute();
    startFolders();
    awaitService();
  }

  private void startFolders() throws Exception {
    for (int id = 1; id <= 3; id++) {
      startFolder(id);
    }
  }

  void startFolder(int id) throws Exception {
    start(ZooCfg.load(home.resolve(host(id) + "/zoo.cfg"), Map.of()));
  }

  void awaitService() throws Exception {
    Await.until(
        "all serve",
        120_000,
        () -> servers.stream().allMatch(each -> each.role().serving() == Serving.ALL));
  }

  private void start(ServerConfig config) throws Exception {
    servers.add(ConclaveServer.start(config, (code, what, cause) -> failures.add(cause)));
  }

  private void startSample() throws Exception {
    Files.createDirectories(config().getParent());
    Files.writeString(
        config(),
        "tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir=%s\nclientPort=%d\n"
            .formatted(home.resolve("data"), port));
    start(ZooCfg.load(config(), Map.of("zookeeper.admin.serverPort", "" + FreePorts.next())));
    options.add("--server=" + address(1));
  }

  private void startFromInit() throws Exception {
    List<String> init =
        new ArrayList<>(
            List.of(
                "init", "--dir=" + home, "--client-port=" + port, "127.0.0.1,127.0.0.2,127.0.0.3"));
    Stream.of("etcd", "admin", "quorum", "election")
        .forEach(name -> init.add("--" + name + "-port=" + FreePorts.next()));
    assertThat(Main.execute(init.toArray(String[]::new))).isZero();
    startFolders();
    options.add("--profile=" + home.resolve("admin.profile"));
  }

  private void startAsEtcd() throws Exception {
    String scheme = kind == Kind.ETCD ? "http://" : "https://";
    List<String> tls = kind == Kind.ETCD ? List.of() : tlsFlags();
    String cluster =
        IntStream.rangeClosed(1, 3)
            .mapToObj(id -> "m" + id + "=" + scheme + host(id) + ":" + peerPort)
            .collect(Collectors.joining(","));
    for (int id = 1; id <= 3; id++) {
      List<String> flags = new ArrayList<>(tls);
      flags.addAll(
          List.of(
              "--name=m" + id,
              "--data-dir=" + home.resolve(host(id)),
              "--listen-client-urls=" + scheme + address(id),
              "--advertise-client-urls=" + scheme + address(id),
              "--listen-peer-urls=" + scheme + host(id) + ":" + peerPort,
              "--initial-advertise-peer-urls=" + scheme + host(id) + ":" + peerPort,
              "--initial-cluster=" + cluster));
      start(new EtcdStart(flags, Map.of(), Map.of()).prepare());
    }
    options.add("--server=" + scheme + address(1));
    Await.until("all members have advertised their URLs", 120_000, () -> members() == 3);
  }

  private int members() throws Exception {
    return CommandLine.populateCommand(new TargetOptions(), options.toArray(String[]::new))
        .target()
        .etcdPorts()
        .size();
  }

  private List<String> tlsFlags() throws Exception {
    Path store =
        Certificates.keyStore(
            home.resolve("tls.p12"), "CN=root", "ip:127.0.0.1,ip:127.0.0.2,ip:127.0.0.3");
    Path certificate = Certificates.toPemCertificate(store, home.resolve("cert.pem"));
    String pem = Files.readString(Certificates.toPem(store, home.resolve("both.pem")));
    Path key =
        Files.writeString(
            home.resolve("key.pem"), pem.substring(0, pem.indexOf("-----BEGIN CERTIFICATE")));
    options.addAll(
        List.of("--cacert=" + certificate, "--cert=" + certificate, "--cert-key=" + key));
    return Stream.of("--", "--peer-")
        .flatMap(prefix ->
            Stream.of(
                    "cert-file=" + certificate,
                    "key-file=" + key,
                    "trusted-ca-file=" + certificate,
                    "client-cert-auth")
                .map(prefix::concat))
        .toList();
  }

  @Override
  public void close() {
    servers.parallelStream().forEach(ConclaveServer::close);
    assertThat(failures).isEmpty();
  }
}
