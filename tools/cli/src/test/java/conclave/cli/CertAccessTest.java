package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import conclave.admin.connection.HttpEndpoint;
import conclave.cli.common.Captured;
import conclave.cli.common.TargetOptions;
import conclave.harness.Await;
import conclave.harness.FreePorts;
import conclave.report.json.Json;
import conclave.server.ConclaveServer;
import conclave.server.config.ZooCfg;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code cert} on an ensemble with ACLs and users that the operator's directory doesn't know. */
@Tag("full")
@Timeout(120)
class CertAccessTest {
  @TempDir static Path dir;
  private static ConclaveServer server;
  @RegisterExtension final Captured captured = new Captured();

  @BeforeAll
  static void start() throws Exception {
    String init =
        "init 127.0.0.1 --dir %s --client-port %d --etcd-port %d --admin-port %d --quorum-port %d --election-port %d"
            .formatted(
                dir,
                FreePorts.next(),
                FreePorts.next(),
                FreePorts.next(),
                FreePorts.next(),
                FreePorts.next());
    assertThat(Main.execute(init.split(" "))).isZero();
    server =
        ConclaveServer.start(
            ZooCfg.load(dir.resolve("127.0.0.1/zoo.cfg"), Map.of()),
            (code, what, cause) -> fail(what, cause));
    String[] status = {"status", "--profile", dir.resolve("admin.profile").toString()};
    Await.until("it leads", 60_000, () -> Main.execute(status) == 0);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private String run(int exitCode, String line) {
    captured.reset();
    assertThat(Main.execute(line.split(" ")))
        .as(() -> line + "\n" + captured.out() + captured.err())
        .isEqualTo(exitCode);
    return captured.out() + captured.err();
  }

  @Test
  void tenantGetsItsPathAndKeysInASecureEnsemble() throws Exception {
    assertThat(cert("client mail")).contains("etcdctl --endpoints");
    cert("client other-mail");
    cert("client old-mail");
    Path file =
        Files.writeString(
            dir.resolve("tenants.yaml"),
            """
            tenants:
              mail: {logins: ["x509:CN=mail", "etcd:mail"], paths: [/post/mail], prefixes: [mail/]}
              old: {logins: ["etcd:old-mail"], prefixes: [old-mail/]}
            """);
    String admin = " --profile " + dir.resolve("admin.profile");

    run(0, "tenant apply " + file + admin);

    as("mail", 0, "create /post/mail/a");
    as("mail", 0, "key put mail/a b");
    as("other-mail", 1, "get /post/mail/a");
    as("other-mail", 1, "key get mail/a");
    assertThat(run(1, "tenant set mail bytes=1 --profile " + dir.resolve("mail/client.profile")))
        .contains("Not permitted on /zookeeper/tenants");
    run(0, "tenant remove mail" + admin);
    as("mail", 1, "get /post/mail/a");
    as("mail", 1, "key get mail/a");
    as("admin", 0, "get /post/mail/a");
    cert("client old-mail --prefix old-mail/");
    assertThat(run(0, "tenant remove --dry-run old" + admin)).contains("other roles: CN=old-mail");
    assertThat(cert("revoke old-mail")).contains("is a login of the tenant old");
  }

  @Test
  void applyOpensOrNamesTheParentsOfATenantsPaths() throws Exception {
    cert("client tea");
    as("admin", 0, "create -p /tea-room/tea");
    as("admin", 0, "create -p /tea-shop/tea");
    as("admin", 0, "create /tea-shop/other");
    Path file =
        Files.writeString(
            dir.resolve("tea.yaml"),
            """
            tenants:
              tea: {logins: ["x509:CN=tea"], paths: [/tea-room/tea, /tea-shop/tea], prefixes: [tea/]}
              cup: {logins: ["etcd:cup"], paths: [/cup]}
            """);

    assertThat(run(0, "tenant apply " + file + " --profile " + dir.resolve("admin.profile")))
        .contains(
            "tea: let all clients read /tea-room",
            "/tea-shop/tea is below /tea-shop, which tea may not read",
            "tea has prefixes, but no login for them",
            "cup has paths, but only logins for etcd");
    as("tea", 0, "create /tea-room/tea/a");
  }

  private String cert(String line) {
    return run(0, "cert " + line + " --dir " + dir);
  }

  private String as(String name, int exitCode, String line) {
    Path profile = dir.resolve(name.equals("admin") ? "admin.profile" : name + "/client.profile");
    return run(exitCode, line.replaceFirst("^(key \\w+|\\w+)", "$1 --profile " + profile));
  }

  private static String etcd(String call, String json) throws Exception {
    HttpEndpoint port =
        TargetOptions.ofProfile(dir.resolve("admin.profile"), null).etcdPorts().get(0);
    byte[] body = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    try (HttpEndpoint.Response response = port.post("/v3/" + call, Map.of(), body, 20_000)) {
      assertThat(response.status()).isEqualTo(200);
      return Json.parseObject(new String(response.bytes(), StandardCharsets.UTF_8)).toString();
    }
  }

  @Test
  void aWithdrawalFindsAccessThatWasNotRecorded() throws Exception {
    cert("client lost --path /lost --prefix lost/");
    as("admin", 0, "shell create /by-hand data x509:CN=lost:cdrw");
    Path record = dir.resolve("authority/issued/lost.json");
    Files.writeString(record, Files.readString(record).replaceAll("\\[[^]]+]", "[]"));

    assertThat(cert("revoke lost --dry-run")).contains("would lose the subtree /by-hand");
    as("lost", 0, "get /by-hand");
    assertThat(cert("revoke lost")).contains("/lost.", "/by-hand.", "user of etcd");

    as("lost", 3, "get /by-hand");
    assertThat(as("admin", 0, "shell getAcl /by-hand")).doesNotContain("CN=lost");
    assertThat(as("admin", 0, "shell getAcl /lost")).doesNotContain("CN=lost");
    assertThat(etcd("auth/user/list", "{}")).doesNotContain("lost");
  }

  @Test
  void privateZnodesPassToASuccessorAlsoAfterTheWithdrawal() {
    cert("client first --path /apps/one");
    as("first", 0, "shell create /apps/one/own secret x509:CN=first:cdrwa");
    assertThat(cert("revoke first")).contains("1 znodes", "--give-to");
    as("first", 3, "get /apps/one/own");

    cert("client second --path /apps/one");
    as("second", 1, "get /apps/one/own");
    cert("revoke first --give-to second");

    assertThat(as("second", 0, "get /apps/one/own")).contains("secret");
    assertThat(as("admin", 0, "shell getAcl /apps/one/own")).doesNotContain("CN=first");
  }

  @Test
  void aZnodeOfTheAdministratorIsPrivateUntilItIsGivenOut() {
    as("admin", 0, "create -p /vault/a secret");
    as("admin", 0, "create -p /shared/own/a secret");
    as("admin", 0, "create -p /crowded/own");
    as("admin", 0, "create /crowded/other secret");
    cert("client reader");
    as("reader", 1, "get /vault/a");

    cert("client reader --path /vault --path /shared/own");

    as("reader", 0, "set /vault/a changed");
    as("reader", 0, "set /shared/own/a changed");
    assertThat(run(2, "cert client reader --path /crowded/own --dir " + dir)).contains("setAcl");
    as("reader", 1, "get /crowded/other");
  }

  @Test
  void aRoleWithTheApplicationsNameIsNeitherAdoptedNorDeleted() throws Exception {
    etcd("auth/role/add", "{'name':'web'}");
    etcd("auth/role/grant", "{'name':'web','perm':{'permType':'READWRITE','key':'b2xk'}}");

    cert("client web --prefix web/");
    as("web", 0, "key put web/a b");
    as("web", 1, "key put old b");
    cert("revoke web");

    assertThat(etcd("auth/role/get", "{'role':'web'}")).contains("b2xk");
  }

  @Test
  void anExistingUserOfEtcdIsNamedAndLosesItsAccess() throws Exception {
    etcd("auth/user/add", "{'name':'ops','options':{'no_password':true}}");
    etcd("auth/user/grant", "{'user':'ops','role':'root'}");

    assertThat(cert("client ops --prefix ops/")).contains("also has the roles root");
    assertThat(cert("revoke ops")).contains("root");

    as("ops", 3, "key put any b");
    assertThat(etcd("auth/user/list", "{}")).doesNotContain("ops");
  }

  @Test
  void overlapsAndOpenParentsAreNamed() {
    cert("client narrow --prefix team/");
    as("admin", 0, "create /teams data world:anyone:cdrwa");

    assertThat(cert("client wide --prefix team --path /teams/wide"))
        .contains("wide shares keys with narrow", "Every application may change /teams");
  }

  @Test
  void membersThatHaveNotJoinedGetDifferentIds() {
    assertThat(cert("member 127.0.0.2")).contains("2=127.0.0.2");
    assertThat(cert("member 127.0.0.3")).contains("3=127.0.0.3");
  }
}
