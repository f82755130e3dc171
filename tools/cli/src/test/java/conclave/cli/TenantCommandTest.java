package conclave.cli;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.Target;
import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyText;
import conclave.admin.keys.KeyUsers;
import conclave.cli.common.Captured;
import conclave.harness.Await;
import conclave.harness.FreePorts;
import conclave.harness.RawClient;
import conclave.protocol.Request;
import conclave.server.auth.Identities;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test uses names, logins and places of its own. */
@Timeout(120)
class TenantCommandTest {
  private static final String ADMIN = "admin";

  private static TestServer shared;

  @RegisterExtension final Captured captured = new Captured();
  @TempDir Path dir;
  private TestServer server = shared;

  @BeforeAll
  static void start() {
    shared = startServer();
  }

  private static TestServer startServer() {
    return TestServer.start(
        "admin.enableServer=true",
        "admin.serverPort=0",
        "etcdClientPort=" + FreePorts.next(),
        "etcdClientPortAddress=127.0.0.1");
  }

  @AfterAll
  static void stop() {
    shared.close();
  }

  private static String login(String user) {
    return "digest:" + Identities.digest("SHA1", user + ":secret");
  }

  private String run(int exitCode, Object... words) {
    captured.reset();
    int found = Main.execute(Stream.of(words).map(Object::toString).toArray(String[]::new));
    String output = captured.out() + captured.err();
    assertThat(found).as(output).isEqualTo(exitCode);
    return output;
  }

  /**
   * @param user empty for no login
   */
  private String as(String user, int exitCode, String line) {
    String options =
        " --server "
            + server.connectString()
            + (user.isEmpty() ? "" : " --auth digest:" + user + ":secret");
    return run(
        exitCode,
        (Object[]) line.replaceFirst("^((tenant|key) \\w+|\\w+)", "$1" + options).split(" "));
  }

  private Path file(String tenants) throws IOException {
    return Files.writeString(dir.resolve("tenants.yaml"), "tenants:\n" + tenants.indent(2));
  }

  private String apply(int exitCode, String tenants) throws IOException {
    return as(ADMIN, exitCode, "tenant apply " + file(tenants));
  }

  private String acl(String path) {
    return as(ADMIN, 0, "shell getAcl " + path);
  }

  private KeyUsers users() {
    return new KeyUsers(KeyClient.of(Target.of(server.etcdEndpoint())));
  }

  @Test
  void applyShowsItsPlanRunsItAndCanBeRepeated() throws Exception {
    Path file =
        file(
            """
            shop:
              logins: ["%s", "etcd:shop"]
              paths: [/svc/shop]
              prefixes: [shop/]
              limits: {bytes: 20MiB, entries: 4}
            """
                .formatted(login("shop")));

    assertThat(as(ADMIN, 0, "tenant apply --dry-run " + file))
        .contains("shop: create /svc/shop, for digest:shop:x", "Would make 4 changes.")
        .doesNotContain(login("shop"));
    as(ADMIN, 1, "stat /svc/shop");
    assertThat(as(ADMIN, 0, "tenant apply --json " + file)).contains("\"applied\":true");
    assertThat(as(ADMIN, 0, "tenant apply " + file)).contains("Nothing to change.");

    as("shop", 0, "create /svc/shop/a");
    as("", 1, "create /svc/shop/b");
    as("shop", 0, "delete /svc/shop/a");
    as("", 1, "delete /svc/shop");
    as("shop", 0, "create /svc/shop/a");
    as("", 0, "key put shop/a 1");
    assertThat(as(ADMIN, 0, "tenant list"))
        .containsPattern("shop +entries +3 +4 +75 %")
        .doesNotContain("/svc/shop of shop is open");
    assertThat(users().readableRanges("shop")).hasSize(1);
    assertThat(as("shop", 1, "tenant set shop entries=9")).contains("Not permitted");
  }

  @Test
  void tenantAtItsLimitIsRefusedOnBothApisUntilTheLimitIsRaised() throws Exception {
    apply(0, "full: {paths: [/full], prefixes: [full/], limits: {entries: 2}}");
    as("", 0, "key put full/a 1");

    assertThat(as("", 1, "create /full/a")).contains("its tenant");
    assertThat(as("", 1, "key put full/b 1")).contains("database space exceeded");
    as("", 0, "key put elsewhere 1");
    assertThat(as(ADMIN, 0, "tenant set full entries=1")).contains("already uses 2");
    assertThat(as(ADMIN, 0, "tenant set full entries=none")).contains("entries=none (was 1)");
    as("", 0, "create /full/a");
    assertThat(as(ADMIN, 0, "tenant list")).contains("/full of full is open to all clients.");
  }

  @Test
  void limitsBeyondTheServersMemoryAreNamed() throws Exception {
    Path file = file("huge: {prefixes: [huge/], limits: {bytes: 1TiB}}");

    assertThat(as(ADMIN, 0, "tenant apply --dry-run " + file))
        .contains("(maxTreeBytes)", "(etcdQuotaBackendBytes)");
  }

  @Test
  void onlyTheEntriesThatApplyHasAddedAreRemoved() throws Exception {
    as(ADMIN, 0, "create /old");
    as(ADMIN, 0, "shell setAcl /old auth::cdrwa,world:anyone:r," + login("own") + ":cdrwa");
    String before = acl("/old");
    String tenant = "old: {logins: ['%s', '%s', 'etcd:old'], paths: [/old], prefixes: [old/]}";
    apply(0, tenant.formatted(login("own"), login("first")));
    as("first", 0, "create /old/data");
    users().permit("tenant:old", KeyText.prefix("foreign/"));

    apply(0, tenant.formatted(login("own"), login("second")));
    assertThat(acl("/old")).contains("second").doesNotContain("first");
    assertThat(as(ADMIN, 0, "tenant remove old"))
        .contains("digest:own:x can still use /old", "/old stays open")
        .doesNotContain("second:x can still");

    assertThat(acl("/old")).isEqualTo(before);
    as("", 0, "stat /old/data");
    assertThat(users().rangesOf("tenant:old").orElseThrow())
        .extracting(range -> KeyText.of(range.key()))
        .containsExactly("foreign/");
    assertThat(users().roles("old").orElseThrow()).isEmpty();
    assertThat(as(ADMIN, 2, "tenant remove old")).contains("There is no tenant");
  }

  @Test
  void loginCanReplaceItselfOnAPathWithoutAnAdministrator() throws Exception {
    try (TestServer own = startServer()) {
      server = own;
      String tenant = "rot: {logins: ['%s'], paths: [/rot]}";
      assertThat(as("", 0, "tenant apply " + file(tenant.formatted(login("old")))))
          .contains("every client can read and change the new tenants");

      as("old", 0, "tenant apply " + file(tenant.formatted(login("new"))));

      as("old", 1, "create /rot/a");
      as("new", 0, "create /rot/a");
      assertThat(as("new", 0, "tenant apply " + dir.resolve("tenants.yaml")))
          .contains("Nothing to");
    }
  }

  @Test
  void clientsThatAreDeniedDoNotUseUpATenantsSessions() throws Exception {
    apply(
        0,
        "guarded: {logins: ['%s'], paths: [/guarded], limits: {sessions: 1}}"
            .formatted(login("guarded")));
    try (RawClient stranger = RawClient.connect(server.port());
        RawClient owner = RawClient.connect(server.port())) {
      stranger.call(new Request.GetData("/guarded", false));
      owner.auth("digest", "guarded:secret");
      owner.ok(new Request.GetData("/guarded", false));
      Await.until(
          "the owner counts",
          () -> !as(ADMIN, 0, "tenant list").matches("(?s).*guarded +sessions +0 .*"));

      assertThat(as(ADMIN, 0, "tenant list")).containsPattern("guarded +sessions +1 ");
    }
  }

  @Test
  void loginAndPathCanMoveToAnotherTenant() throws Exception {
    String moved = "logins: ['%s'], paths: [/moved]".formatted(login("moved"));
    apply(0, "source: {%s}".formatted(moved));

    apply(0, "target: {%s}\nsource: {paths: [/source]}".formatted(moved));

    as("moved", 0, "create /moved/a");
    as(ADMIN, 0, "tenant remove target");
    as("moved", 1, "create /moved/b");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2 | bad: {path: [/bad]}                              | line 3: tenants.bad.path is unknown
          2 | bad: {paths: [/bad], limits: {opsPerSecond: 20}} | operationsPerSecond, bytesPerSecond
          2 | bad: {paths: [/bad], limits: {sessions: 1e3}}    | expected a whole number
          2 | bad: {paths: [/bad], limits: {bytes: -1}}        | expected a size
          2 | bad: {paths: [/bad], limits: {watches: 0}}       | at least 1
          2 | bad: {paths: [/]}                                | belongs to the administrator
          2 | bad: {paths: [/zookeeper/quota]}                 | belongs to the administrator
          2 | bad: {logins: [ann]}                             | isn't sasl:NAME
          2 | bad: {logins: ["digest:ann:secret"]}             | without a hash
          2 | bad: {logins: ["x509:CN=a, O=b"]}                | write x509:CN=a,O=b
          2 | bad: {logins: ["ip:::1"], limits: {bytes: 1}}    | counts by place
          2 | bad: {prefixes: ["bad/*"]}                       | has no patterns
          2 | bad: {logins: ["etcd:root"]}                     | is the administrator
          2 | default: {paths: [/bad]}                         | a name has
          2 | good: {paths: [/twice]}                          | is set twice
          1 | bad: {paths: [/good/inner]}                      | /good/inner of bad overlaps with /good
          1 | bad: {prefixes: [go]}                            | good/ of good overlaps with go
          1 | bad: {logins: ["sasl:ann"]}                      | that they have sasl logins
          """)
  void mistakeIsNamedBeforeAnythingIsWritten(int exitCode, String tenant, String text)
      throws Exception {
    assertThat(apply(exitCode, "good: {paths: [/good], prefixes: [good/]}\n" + tenant))
        .contains(text)
        .doesNotContain("secret");

    as(ADMIN, 1, "stat /good");
  }

  @Test
  void limitBelowThePresentUseIsRefusedUnlessItIsUnchanged() throws Exception {
    as("", 0, "create /used " + "x".repeat(1000));
    as("", 0, "key put used-a " + "x".repeat(1000));
    String tenant = "used: {paths: [/used], prefixes: [used], limits: {bytes: %s}}";

    assertThat(apply(1, tenant.formatted("2KiB")))
        .contains("used has bytes=2KiB, but uses 2.2 KiB");
    apply(0, tenant.formatted("1MB"));
    as(ADMIN, 0, "tenant set used bytes=2KiB");

    assertThat(apply(0, tenant.formatted("2KiB"))).contains("Nothing to change.");
    assertThat(apply(1, "rival: {paths: [/used/part]}")).contains("overlaps with /used of used");
  }

  @Test
  void exportIsAFileThatChangesNothingAlsoWhenWindowsSavesIt() throws Exception {
    apply(
        0,
        """
        odd:
          logins: ['%s']
          paths: ["/odd, #1: 東京", /true]
          prefixes: ['\\x00\\xff"', "007"]
          limits: {bytes: 1000001, bytesPerSecond: 3MB}
        """
            .formatted(login("odd")));
    as(ADMIN, 0, "tenant export");
    Path saved =
        Files.writeString(dir.resolve("saved"), captured.out().replace("\n", "\r\n"), UTF_16);

    assertThat(as(ADMIN, 0, "tenant apply " + saved)).contains("Nothing to change.");
  }

  @Test
  void setquotaRefusesByDefaultAndAMisspeltClientQuotaIsRefused() {
    as("", 0, "create /quota");
    as("", 0, "shell setquota -N 2 /quota");
    as("", 0, "create /quota/a");

    assertThat(as("", 1, "create /quota/b")).contains("quota");
    assertThat(as("", 0, "shell listquota /quota")).contains("countHardLimit=2\n");
    as("", 0, "shell delquota -N /quota");
    as("", 0, "create /quota/b");
    String limits = "/zookeeper/quota/zookeeper/clients/ip:10.0.0.7/zookeeper_limits";
    assertThat(as("", 1, "create -p " + limits + " opsPerSecond=20"))
        .contains("operationsPerSecond");
  }

  @Test
  @Tag("full")
  void tenantsAndTheirUseSurviveARestartAndARestore() throws Exception {
    try (TestServer own = startServer()) {
      server = own;
      apply(0, "kept: {paths: [/kept], prefixes: [kept/], limits: {entries: 3}}");
      as("", 0, "create /kept/a data");
      as("", 0, "key put kept/a data");
      String before = as(ADMIN, 0, "tenant list --json");
      own.restart();
      assertThat(as(ADMIN, 0, "tenant list --json")).isEqualTo(before).contains("\"percent\":100");

      run(0, "backup", "create", own.dataDir(), dir.resolve("backups"));
      as(ADMIN, 0, "tenant remove kept");
      as("", 0, "create /kept/b");
      own.stop();
      Files.move(own.dataDir().resolve("version-2"), own.dataDir().resolve("lost"));
      Path config =
          Files.writeString(dir.resolve("zoo.cfg"), "clientPort=2181\ndataDir=" + own.dataDir());
      run(0, "restore", dir.resolve("backups"), "--config", config);
      own.restart();

      assertThat(as(ADMIN, 0, "tenant list --json")).isEqualTo(before);
      as("", 1, "create /kept/b");
    }
  }
}
