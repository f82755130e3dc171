package conclave.launch.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.launch.LaunchException;
import conclave.server.config.ServerConfig;
import conclave.server.config.ZooCfg;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdStartTest {
  private static final String THREE = "a=http://h1:2380,b=http://h2:2380,c=http://h3:2380";

  @TempDir Path dir;

  private EtcdStart start(String words, Map<String, String> variables) throws LaunchException {
    List<String> all = new ArrayList<>(List.of("--data-dir", dir.resolve("data").toString()));
    Stream.of(words.replace("DIR", dir.toString()).split(" "))
        .filter(word -> !word.isEmpty())
        .forEach(all::add);
    return new EtcdStart(all, variables, Map.of());
  }

  private String config(String words) throws LaunchException {
    return start(words, Map.of()).configText();
  }

  @Test
  void withoutFlagsOnlyEtcdsPortsAreOpenAndNothingIsCompacted() throws Exception {
    ServerConfig config = start("", Map.of()).prepare();

    assertThat(config.ports().client()).isNull();
    assertThat(config.ports().console().port()).isNull();
    assertThat(config.adminServer().enabled()).isFalse();
    assertThat(config.ports().etcd().port())
        .isEqualTo(new ServerConfig.Listener("localhost", 2379));
    assertThat(config.ports().etcd().retention()).hasToString("All[]");
    assertThat(config.ensemble().isDistributed()).isTrue();
    assertThat(config.warnings()).isEmpty();
  }

  @Test
  void oldFilesAreLimitedUnlessTheOperatorHasChosenAnInterval() throws Exception {
    assertThat(config("").lines()).contains("autopurge.reserveBytes=536870912");
    assertThat(start("", Map.of("CONCLAVE_AUTOPURGE_PURGE_INTERVAL", "24")).configText())
        .doesNotContain("autopurge.reserveBytes");
  }

  @Test
  void aStartWithoutTheLogIsRefusedBeforeItCountsAsALoss() throws Exception {
    start("--wal-dir DIR/wal", Map.of()).prepare();
    Files.createDirectories(dir.resolve("data/member/version-2"));
    Files.writeString(dir.resolve("data/member/version-2/acceptedEpoch"), "1");
    Files.createFile(dir.resolve("data/member/version-2/conclave.member"));
    Files.createFile(
        Files.createDirectories(dir.resolve("wal/version-2")).resolve("log.100000001"));

    assertThatThrownBy(start("", Map.of())::prepare)
        .hasMessageContaining("--wal-dir=" + dir.resolve("wal"));
    assertThat(start("--wal-dir DIR/wal", Map.of()).prepare().ensemble().isDistributed()).isTrue();
  }

  @Test
  void theDataOfBothProgramsInOneDirectoryIsNamed() throws Exception {
    Files.createDirectories(dir.resolve("data/member/wal"));
    Files.createFile(
        Files.createDirectories(dir.resolve("data/version-2")).resolve("log.100000001"));

    assertThatThrownBy(start("", Map.of())::prepare).hasMessageContaining("has Conclave's data");
  }

  @Test
  void thePrintedFileIsTheSameConfiguration() throws Exception {
    String words =
        "--name x --max-txn-ops 500 --wal-dir DIR/wal --listen-zookeeper-url http://:2181";
    Path printed = Files.writeString(dir.resolve("zoo.cfg"), config(words));
    assertThat(dir.resolve("data")).doesNotExist();

    ServerConfig started = start(words, Map.of()).prepare();

    assertThat(ZooCfg.load(printed, Map.of()))
        .usingRecursiveComparison()
        .comparingOnlyFields("ports", "directories", "limits", "ensemble")
        .withEqualsForType(Path::equals, Path.class)
        .isEqualTo(started);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -name=x                                           | etcdName=x
          -name x --name y                                  | etcdName=y
          --unsafe-no-fsync                                 | forceSync=no
          --unsafe-no-fsync=T                               | forceSync=no
          --experimental-watch-progress-notify-interval=1m5s | etcdProgressNotifyInterval=65000
          --max-concurrent-streams=4294967295               | etcdMaxConcurrentStreams=2147483647
          --election-timeout=20000                          | syncLimit=21
          --listen-client-urls=http://[::1]:1,http://:2     | etcdClientUrls=http://[::1]:1,http://0.0.0.0:2
          --initial-advertise-peer-urls=http://h:1          | server.1=h:1:1:participant
          --listen-console-url=http://localhost:2180        | clientPortAddress=127.0.0.1
          --grpc-keepalive-min-time=500ms                   | etcdKeepAliveMinTime=500
          --grpc-keepalive-min-time=1ns                     | etcdKeepAliveMinTime=1
          --grpc-keepalive-min-time=-1s                     | etcdName=default
          --auth-token-ttl=3                                | etcdAuthTokenTtl=3
          --auth-token-ttl=0                                | etcdName=default
          --auth-token-ttl=9999999999                       | etcdAuthTokenTtl=2147483647
          --proxy=off --auto-tls=false --discovery=         | etcdName=default
          """)
  void flagsFollowGosRules(String words, String line) throws Exception {
    assertThat(config(words).lines()).contains(line);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --listen-client-url=http://h:1          | did you mean listen-client-urls?
          --client-cert-auth true                 | is not a flag
          --client-cert-auth=maybe                | use true or false
          --name                                  | --name needs a value
          --max-txn-ops=many                      | --max-txn-ops=many is not allowed
          --auto-compaction-retention=1d          | --auto-compaction-retention=1d is not allowed
          --listen-client-urls=unix://socket      | Unix sockets
          --listen-client-urls=https://h:1        | --cert-file is missing
          --listen-client-urls=https://h:1 --cert-file=DIR/no | can't read it
          --listen-client-urls=https://h:1 --client-cert-auth | name your own CA by --trusted-ca-file
          --listen-peer-urls=https://h:1 --peer-client-cert-auth | name your own CA by --peer-trusted-ca-file
          --initial-cluster=a=http://h:1          | no member with the --name default
          --initial-cluster=default=https://h:1   | use the scheme of this member's URL
          --initial-cluster=default=http://h:1,a=http://H:1 | the same URL
          --initial-cluster=default=http://h:1 --initial-advertise-peer-urls=http://h:2 | has http://h:1 for default
          --initial-cluster-state=old             | use existing, new
          """)
  void mistakesNameTheirFlag(String words, String message) {
    assertThatThrownBy(() -> config(words))
        .isInstanceOfSatisfying(LaunchException.class, e -> assertThat(e.exitCode()).isEqualTo(2))
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--client-crl-file=a --client-cert-auth --listen-client-urls=https://h:1",
        "--peer-crl-file=a --peer-trusted-ca-file=a --listen-peer-urls=https://h:1",
        "--auto-tls --listen-metrics-urls=https://h:1",
        "--peer-auto-tls --listen-peer-urls=https://h:1",
        "--peer-auto-tls --initial-cluster=default=https://h:1",
        "--auth-token=jwt,priv-key=secret",
        "--host-whitelist=a",
        "--discovery-srv=example.com"
      })
  void aProtectionIsNeverIgnored(String flag) {
    assertThatThrownBy(() -> config(flag))
        .hasMessageContaining(flag.split("[= ]")[0] + " is not supported: ")
        .message()
        .doesNotContain("secret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--auto-tls CLIENT_TLS",
        "--auto-tls",
        "--peer-auto-tls --peer-cert-file=DIR/a --peer-key-file=DIR/a --listen-peer-urls=https://h:2 --initial-advertise-peer-urls=https://h:2",
        "--peer-auto-tls",
        "--client-crl-file=a --client-cert-auth",
        "--client-crl-file=a CLIENT_TLS",
        "--peer-crl-file=a",
        "--host-whitelist=a CLIENT_TLS"
      })
  void aFlagThatWouldChangeNothingInEtcdIsOnlyLogged(String words) throws Exception {
    Files.createFile(dir.resolve("a"));
    String tls = "--cert-file=DIR/a --key-file=DIR/a --listen-client-urls=https://h:1";
    EtcdStart start = start(words.replace("CLIENT_TLS", tls), Map.of());

    start.configText();

    assertThat(start.warnings().get(0))
        .contains("no effect")
        .endsWith(words.split("[= ]")[0].substring(2));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--grpc-keepalive-interval=30s",
        "--grpc-keepalive-timeout=5s",
        "--cors=https://a",
        "--enable-v2",
        "--enable-v2v3=/a",
        "--strict-reconfig-check=false",
        "--enable-grpc-gateway=false"
      })
  void aFlagThatClientsMissHasItsOwnWarning(String flag) throws Exception {
    assertThat(start(flag, Map.of()).warnings())
        .singleElement()
        .asString()
        .startsWith(flag.split("=")[0] + " has no effect: ");
  }

  @Test
  void onlyTheFirstDocumentOfAFileCounts() throws Exception {
    for (String rest : List.of("", "name: second\n")) {
      Path file =
          Files.writeString(
              dir.resolve("etcd.yaml"),
              "data-dir: " + dir.resolve("data") + "\nname: first\n---\n" + rest);
      assertThat(config("--config-file " + file).lines()).contains("etcdName=first");
    }
  }

  @Test
  void aWholeNumberInAFileMayHaveAnExponent() throws Exception {
    Path file = dir.resolve("etcd.yaml");
    String start = "data-dir: " + dir.resolve("data") + "\nname: 1.0\nquota-backend-bytes: ";

    Files.writeString(file, start + "8.589934592e+09\nwatch-progress-notify-interval: 5e+09");
    assertThat(config("--config-file " + file).lines())
        .contains(
            "etcdQuotaBackendBytes=8589934592", "etcdProgressNotifyInterval=5000", "etcdName=1.0");

    for (String refused : List.of("1.5", "1e21", ".inf", "'1e+09'")) {
      Files.writeString(file, start + refused);
      assertThatThrownBy(() -> config("--config-file " + file))
          .hasMessageContaining("whole number");
    }
  }

  @Test
  void variablesCountUnlessEmptyAndConflictWithFlags() throws Exception {
    Map<String, String> variables =
        Map.of(
            "ETCD_NAME",
            "x",
            "ETCD_WAL_DIR",
            "",
            "ETCD_PORT",
            "tcp://a:1",
            "ETCD_METRICS",
            "basic");
    EtcdStart start = start("", variables);

    assertThat(start.configText()).contains("etcdName=x\n").doesNotContain("dataLogDir");
    assertThat(String.join("\n", start.warnings())).contains("ETCD_PORT", "no effect", "metrics");
    assertThatThrownBy(() -> start("--name x", variables))
        .hasMessage("ETCD_NAME conflicts with --name; remove one");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16"})
  void aFileReplacesFlagsAndVariables(String encoding) throws Exception {
    Path pem = Files.createFile(dir.resolve("a.pem"));
    String yaml =
        """
        name: 'filed'
        data-dir: DIR/filed
        wal-dir:
        listen-client-urls: https://localhost:2379
        watch-progress-notify-interval: 5000000000
        auto-compaction-retention: "1"
        log-outputs: [stderr]
        tls-min-version: TLS1.3
        client-transport-security:
          cert-file: PEM
          key-file: PEM
          trusted-ca-file: PEM
          auto-tls: no
        peer-transport-security:
          allowed-cn:
        """
            .replace("PEM", pem.toString())
            .replace("DIR", dir.toString());
    Path file =
        Files.writeString(
            dir.resolve("etcd.yaml"), yaml.replace("\n", "\r\n"), Charset.forName(encoding));

    String text =
        start("--name flag", Map.of("ETCD_CONFIG_FILE", file.toString(), "ETCD_MAX_TXN_OPS", "9"))
            .configText();

    assertThat(text.lines())
        .contains(
            "etcdName=filed",
            "etcdMaxTxnOps=128",
            "etcdProgressNotifyInterval=5000",
            "ssl.enabledProtocols=TLSv1.3",
            "ssl.clientAuth=need",
            "etcdCertificateUsers=false");
  }

  @Test
  void theOrderOfTheMembersDoesNotMatter() throws Exception {
    assertThat(
            config(
                "--name b --initial-cluster c=http://h3:2380,a=http://h1:2380,b=http://h2:2380,"))
        .isEqualTo(config("--name b --initial-cluster " + THREE))
        .contains("myid in dataDir contains 2.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"member/snap/db", "member/wal/0.wal"})
  void etcdsDirectoryStaysAsItIs(String file) throws Exception {
    Path data = dir.resolve("data");
    Files.createDirectories(data.resolve(file).getParent());
    Files.createFile(data.resolve(file));
    List<Path> before = files(data);

    assertThatThrownBy(() -> start("--name a --initial-cluster " + THREE, Map.of()).prepare())
        .hasMessageContainingAll("etcdctl snapshot save", "conclave restore etcd.db", THREE);
    assertThatThrownBy(() -> start("", Map.of()).forRestore()).hasMessageContaining("data of etcd");
    assertThat(files(data)).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"zoo.cfg", "version-2/log.1"})
  void anotherServersDirectoryIsRefused(String file) throws Exception {
    Path other = dir.resolve("data").resolve(file);
    Files.createDirectories(other.getParent());
    Files.writeString(other, "clientPort=2181\n");

    assertThatThrownBy(() -> start("", Map.of()).prepare())
        .hasMessageContaining("wasn't started as etcd");
    assertThat(other).hasContent("clientPort=2181");
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.sorted().toList();
    }
  }
}
