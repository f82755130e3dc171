package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.harness.Command;
import conclave.server.auth.CertificateMarks;
import conclave.server.config.ServerConfig;
import conclave.server.config.ZooCfg;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Folders and profiles are written again from the operator's directory. */
@Timeout(300)
class FoldersAreOutputTest {
  private static final String THREE = "127.0.0.1 127.0.0.2 127.0.0.3";

  @RegisterExtension final Captured captured = new Captured();
  @TempDir Path dir;

  private OperatorDirectory init(String arguments) {
    return new OperatorDirectory(dir, captured, arguments);
  }

  private static ServerConfig config(OperatorDirectory site, String name) throws Exception {
    return ZooCfg.load(site.home.resolve(name + "/zoo.cfg"), Map.of());
  }

  private static List<Object> names(OperatorDirectory site, String name) throws Exception {
    return site.certificate(name + "/member.pem").getSubjectAlternativeNames().stream()
        .<Object>map(each -> each.get(1))
        .toList();
  }

  @Test
  void lostFoldersAreWrittenAgainWithoutTheEnsemble() throws Exception {
    OperatorDirectory site = init(THREE);
    String config = site.read("127.0.0.2/zoo.cfg");
    String profile = site.read("admin.profile");
    String key = site.read("127.0.0.1/member.pem");
    OperatorDirectory.delete(site.home.resolve("127.0.0.2"));
    Files.delete(site.home.resolve("admin.profile"));

    assertThat(site.run(0, "cert member 127.0.0.2"))
        .contains("doesn't answer", "is server 2 already")
        .doesNotContain("Start a server");

    assertThat(site.read("127.0.0.2/zoo.cfg")).isEqualTo(config);
    assertThat(config(site, "127.0.0.2").directories().serverId()).isEqualTo(2);
    assertThat(site.read("admin.profile")).isEqualTo(profile);
    assertThat(site.run(0, "cert rewrite --all")).contains("No file has changed.");
    assertThat(site.read("127.0.0.1/member.pem")).isEqualTo(key);
  }

  @Test
  @Tag("full")
  void aRestoreGetsFoldersThatNameOnlyTheNewHosts() throws Exception {
    OperatorDirectory site = init(THREE);
    site.run(0, "cert client app");

    assertThat(site.run(0, "cert member --restore 127.0.0.5 127.0.0.6 127.0.0.3"))
        .contains("conclave restore", "cert revoke 127.0.0.1", "cert revoke 127.0.0.2")
        .doesNotContain("cert revoke 127.0.0.3");

    assertThat(config(site, "127.0.0.6").ensemble().servers()).containsOnlyKeys(3L, 4L, 5L);
    assertThat(site.run(0, "cert renew --all")).doesNotContain("127.0.0.1/member.pem");
    site.run(0, "cert rewrite app");
    for (String profile : List.of("admin.profile", "app/client.profile")) {
      assertThat(site.read(profile))
          .contains("127.0.0.5:", "127.0.0.6:")
          .doesNotContain("127.0.0.1:");
    }
  }

  @Test
  void dataAndEditedFilesStay() throws Exception {
    OperatorDirectory site = init(THREE);
    List<String> files =
        List.of(
            "127.0.0.1/zoo.cfg",
            "127.0.0.1/members-ca.pem",
            "127.0.0.1/member.pem",
            "127.0.0.1/data/log",
            "admin.profile");
    for (String file : files) {
      Files.writeString(site.home.resolve(file), "# edited\nserver=127.0.0.1:1\n");
    }

    assertThat(site.run(0, "cert rewrite --all --data-dir /var/lib/conclave/data"))
        .contains(
            "127.0.0.1/zoo.cfg.new", "member.pem was edited", "127.0.0.2 has another dataDir");

    for (String file : files) {
      assertThat(site.read(file)).startsWith("# edited");
    }
    assertThat(site.read("127.0.0.1/zoo.cfg.new")).contains("dataDir=/var/lib/conclave/data");
    assertThat(site.read("127.0.0.2/zoo.cfg")).contains("dataDir=/var/lib/conclave/data");
  }

  @Test
  void aDirectoryWithoutADescriptionIsKnownByItsCertificates() throws Exception {
    OperatorDirectory site = init(THREE);
    Files.delete(site.home.resolve("authority/hosts.json"));
    Files.delete(site.home.resolve("authority/written.json"));

    site.run(0, "cert member --restore 127.0.0.2 127.0.0.4");

    assertThat(config(site, "127.0.0.4").ensemble().servers()).containsOnlyKeys(2L, 4L);
    assertThat(site.read("admin.profile")).contains("127.0.0.4:");
    assertThat(site.home.resolve("127.0.0.2/zoo.cfg.new")).exists();
  }

  @Test
  void certificatesHaveTheFurtherNamesOfAllMembersAndTheirOwn() throws Exception {
    OperatorDirectory site = init("127.0.0.2 --alt-name zk.example.com");
    site.run(0, "cert member 127.0.0.3 --alt-name 192.0.2.3");
    site.run(0, "cert renew --all");
    assertThat(names(site, "127.0.0.2")).containsExactly("127.0.0.2", "zk.example.com");
    assertThat(names(site, "127.0.0.3"))
        .containsExactly("127.0.0.3", "192.0.2.3", "zk.example.com");

    site.run(0, "cert rewrite --all --alt-name lb.example.com");

    assertThat(names(site, "127.0.0.3"))
        .containsExactly("127.0.0.3", "192.0.2.3", "lb.example.com");
  }

  @Test
  void theStepsForTheDebianPackagePutTheDataIntoVarLib() throws Exception {
    String page =
        Files.readString(Path.of("../../docs/operate/security.md"))
            .replaceAll("/var/lib/|/etc/", dir + "$0")
            .replace(" -o conclave -g conclave", "");
    String arguments = linesOf(page, "conclave init ").get(0).substring("conclave init ".length());
    OperatorDirectory site = init(arguments.replaceAll("zk(\\d)\\.example\\.com", "127.0.0.$1"));
    Path etc = Files.createDirectories(dir.resolve("etc/conclave"));
    Command.of("sh", "-ec", String.join("\n", linesOf(page, "install ")))
        .in(site.home.resolve("127.0.0.2"))
        .run()
        .orFail();

    ServerConfig config = ZooCfg.load(etc.resolve("zoo.cfg"), Map.of());

    assertThat(config.directories().dataDir()).startsWith(dir.resolve("var/lib/conclave"));
    assertThat(config.directories().serverId()).isEqualTo(2);
    assertThat(config.clientTls().keyStore().location()).startsWith(etc).exists();
  }

  private static List<String> linesOf(String page, String beginning) {
    return page.lines().filter(line -> line.startsWith(beginning)).toList();
  }

  /** The library ring, which rustls uses, reads no key without it. */
  @Test
  void aKeyContainsItsPublicHalf() throws Exception {
    OperatorDirectory site = init("127.0.0.1");
    String half =
        HexFormat.of().formatHex(site.certificate("admin/client.pem").getPublicKey().getEncoded());
    byte[] key = Base64.getMimeDecoder().decode(site.read("admin/client.pem").split("-----")[2]);

    // The tag [1], and then the bit string with the uncompressed point.
    assertThat(HexFormat.of().formatHex(key))
        .endsWith("a144" + half.substring(half.length() - 2 * 0x44));
  }

  @Test
  @Tag("full")
  void aCertificateForMetricsStaysOne() throws Exception {
    OperatorDirectory site = init("127.0.0.1");
    assertThat(site.run(0, "cert client prometheus --metrics"))
        .contains("scheme: https", "- targets: [\"127.0.0.1:" + site.adminPort + "\"]");
    site.run(0, "cert renew prometheus");

    assertThat(CertificateMarks.isOnlyForMetrics(site.certificate("prometheus/client.pem")))
        .isTrue();
    assertThat(site.run(2, "cert client prometheus --path /a")).contains("may only read metrics");
    assertThat(site.run(0, "cert list")).containsPattern("prometheus .* metrics");
  }

  @Test
  @Tag("full")
  void afterAReplacementTheCommandsUseThePresentMembers() throws Exception {
    try (OperatorDirectory site = init(THREE)) {
      site.start(THREE.split(" "));
      site.awaitServers();
      site.run(0, "cert member 127.0.0.4");
      site.start("127.0.0.4");
      site.run(0, "member replace 2 " + site.line(4, "127.0.0.4"));
      site.stop("127.0.0.2");
      site.awaitServers();
      String servers = "127.0.0.1:%d,127.0.0.3:%1$d,127.0.0.4:%1$d".formatted(site.clientPort);

      assertThat(site.run(0, "cert client kafka --path /kafka"))
          .contains(
              "zookeeper.connect=" + servers + "/kafka",
              "zookeeper.ssl.client.enable=true",
              "zookeeper.ssl.keystore.location=" + site.home.resolve("kafka/client.pem"),
              "conclave cert revoke 127.0.0.2")
          .doesNotContain("127.0.0.2:", "doesn't answer");

      assertThat(site.read("admin.profile")).startsWith("server=" + servers + "\n");
      assertThat(site.read("kafka/client.profile")).startsWith("server=" + servers + "\n");
      assertThat(site.run(0, "cert renew --all"))
          .contains("127.0.0.4/member.pem", "conclave cert revoke 127.0.0.2")
          .doesNotContain("127.0.0.2/member.pem");
    }
  }

  @Test
  @Tag("slow")
  void aReinstalledAndARenamedHostServeAgain() throws Exception {
    try (OperatorDirectory site = init(THREE)) {
      site.start(THREE.split(" "));
      site.awaitServers();
      site.run(0, "create /kept value");

      site.stop("127.0.0.2");
      OperatorDirectory.delete(site.host("127.0.0.2"));
      OperatorDirectory.delete(site.home.resolve("127.0.0.2"));
      site.awaitServers();
      site.run(0, "cert member 127.0.0.2");
      site.start("127.0.0.2");
      site.awaitServers();

      assertThat(site.run(0, "cert member 127.0.0.7 --id 3"))
          .contains("member replace", "3 " + site.line(3, "127.0.0.7"));
      site.stop("127.0.0.3");
      Files.move(site.host("127.0.0.3"), site.host("127.0.0.7"));
      site.start("127.0.0.7");
      site.run(0, "member replace 3 " + site.line(3, "127.0.0.7"));
      site.awaitServers();

      assertThat(site.run(0, "cert rewrite --all")).contains("cert revoke 127.0.0.3");
      for (String host : List.of("127.0.0.2", "127.0.0.7")) {
        assertThat(site.run(0, "get /kept --server " + host + ":" + site.clientPort))
            .contains("value");
      }
    }
  }

  @Test
  @Tag("slow")
  void aBackupIsRestoredOntoANewHost() throws Exception {
    try (OperatorDirectory site = init("127.0.0.2")) {
      site.start("127.0.0.2");
      site.awaitServers();
      site.run(0, "cert client app --path /app");
      site.stop("127.0.0.2");

      site.run(0, "cert member --restore 127.0.0.5");
      site.run(
          0,
          "restore %s --config %s"
              .formatted(site.host("127.0.0.2/data"), site.home.resolve("127.0.0.5/zoo.cfg")));
      site.start("127.0.0.5");
      site.awaitServers();

      site.run(0, "cert rewrite --all");
      site.run(0, "create /app/a --profile " + site.home.resolve("app/client.profile"));
    }
  }
}
