package conclave.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.harness.Await;
import conclave.harness.Http;
import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Id;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.tenant.TenantSpec;
import conclave.server.auth.Identities;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What {@code status}, {@code top}, {@code du} and the metrics say about tenants and quotas. */
@Tag("full")
@Timeout(300)
class LimitWarningsTest {
  private static final String SUPER = " --auth digest:super:sesame";

  @RegisterExtension final Captured captured = new Captured();
  private TestServer server;
  private RawClient admin;

  private void start(String... more) throws IOException {
    Stream<String> usual =
        Stream.of(
            "4lw.commands.whitelist=srvr",
            "admin.enableServer=true",
            "admin.serverAddress=127.0.0.1",
            "admin.serverPort=0",
            "etcdClientPort=0",
            "DigestAuthenticationProvider.superDigest="
                + Identities.digest("SHA1", "super:sesame"));
    server = TestServer.start(Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
    admin = RawClient.connect(server.port());
    admin.auth("digest", "super:sesame");
  }

  @AfterEach
  void stop() throws IOException {
    admin.close();
    server.close();
  }

  private String run(String command) {
    captured.reset();
    Main.execute((command + " -S " + server.connectString()).split(" "));
    return captured.out();
  }

  private String statusWith(String text) throws Exception {
    Await.until(text, 60_000, () -> run("status").contains(text));
    return captured.out();
  }

  private String page(String path) throws Exception {
    return Http.at(server.server().adminPort()).get(path).body();
  }

  private static Request create(String path, String data, CreateMode mode, List<Acl> acl) {
    return new Request.Create(OpCode.CREATE, path, data.getBytes(UTF_8), acl, mode.flag(), 0);
  }

  private static Request create(String path, String data) {
    return create(path, data, CreateMode.PERSISTENT, Acl.OPEN);
  }

  private void defineShop(String lines) throws IOException {
    admin.ok(create("/shop", ""));
    admin.call(create(TenantSpec.PARENT, ""));
    admin.ok(create(TenantSpec.PARENT + "/shop", "path=/shop\nprefix=shop/\n" + lines));
  }

  private void quota(String path, String limits) throws IOException {
    admin.ok(create(path, ""));
    admin.ok(create("/zookeeper/quota" + path, ""));
    admin.ok(create("/zookeeper/quota" + path + "/zookeeper_limits", limits));
    admin.ok(create("/zookeeper/quota" + path + "/zookeeper_stats", "count=0,bytes=0"));
  }

  /** Writes below a parent until the server refuses. */
  private void fill(String parent) throws IOException {
    int znodes = 0;
    while (admin.call(create(parent + "/" + znodes, "x".repeat(10_000))).error() == 0) {
      assertThat(++znodes).isLessThan(1_000);
    }
  }

  @Test
  void aTenantIsNamedAtEightyPercentAndWhenItIsRefused() throws Exception {
    start();
    defineShop("entries=5\nephemerals=1");
    try (RawClient shop = RawClient.connect(server.port())) {
      Await.until(
          "the client's tenant",
          60_000,
          () -> {
            shop.call(create("/shop", ""));
            return page("/metrics").contains("tenant_sessions{tenant=\"shop\"}");
          });
      shop.ok(create("/shop/a", "", CreateMode.EPHEMERAL, Acl.OPEN));
      shop.ok(create("/shop/b", ""));
      RawEtcd.at(server.etcdEndpoint()).put("shop/key", "", 0);

      assertThat(statusWith("warning   tenant shop uses 80 % of its limit entries=5\n"))
          .contains(server.connectString() + ": tenant shop uses 100 % of its limit ephemerals=1")
          .doesNotContain("refused");

      assertThat(shop.call(create("/shop/c", "", CreateMode.EPHEMERAL, Acl.OPEN)).error())
          .isNotZero();
      fill("/shop");

      assertThat(statusWith("tenant shop: writes are refused by its limit entries=5"))
          .contains("tenant shop: new sessions, watches or ephemerals are refused by its limits");
      assertThat(page("/metrics").lines())
          .contains(
              "tenant_use{tenant=\"shop\",limit=\"entries\"} 5.0",
              "tenant_limit{tenant=\"shop\",limit=\"entries\"} 5.0",
              "tenant_refusals{tenant=\"shop\",limit=\"entries\"} 1.0",
              "tenant_refusals{tenant=\"shop\",limit=\"clients\"} 1.0");
      assertThat(run("top hot")).contains("(tenant shop) create");
      assertThat(run("top events")).contains("too many ephemerals of tenant shop (its limit:");
      Main.execute("shell", "-e", "top -t -i 10ms", "-S", server.connectString());
      assertThat(captured.out()).containsPattern("\nshop +\\d");
      assertThat(run("du"))
          .containsPattern("ZNODES +TENANT +PATH")
          .containsPattern("4 +shop +/shop\n")
          .containsPattern("1 +shop +shop/\n");
      assertThat(run("du --json /shop")).contains("\"tenant\":\"shop\"");
      assertThat(run("du /zookeeper") + run("du --json /zookeeper"))
          .doesNotContain("TENANT", "\"tenant\"");
    }
  }

  @Test
  void quotasAreNamedOneByOne() throws Exception {
    start();
    quota("/old", "count=-1,bytes=-1=;countHardLimit=100");
    quota("/new", "count=-1,bytes=-1=;countHardLimit=2;enforceCount=1");
    fill("/new");

    assertThat(statusWith("the quota on /new: writes are refused by its limit count=2"))
        .contains(
            "warning   the quota on /new uses 100 % of its limit count=2",
            "note      hard quotas aren't enforced on /old; set them again");
    assertThat(page("/metrics").lines())
        .contains(
            "quota_use{path=\"/old\",limit=\"count\"} 1.0",
            "quota_limit{path=\"/old\",limit=\"count\"} 100.0",
            "quota_refusals{path=\"/new\",limit=\"count\"} 1.0",
            "quota_not_enforced{path=\"/old\"} 1.0");
  }

  @Test
  void aFullTreeNamesItsBranchWithoutMntrAndAdminServer() throws Exception {
    start("maxTreeBytes=200000", "admin.enableServer=false");
    admin.ok(create("/svc", ""));
    admin.ok(create("/svc/queue", ""));
    fill("/svc/queue");

    assertThat(
            statusWith(
                "critical  the tree is full (maxTreeBytes), and refuses writes in /svc/queue\n"))
        .containsPattern("uses 9\\d % of maxTreeBytes");
  }

  @Test
  void aBranchBelowAClosedZnodeIsNamedOnlyToItsReaders() throws Exception {
    start("maxTreeBytes=200000");
    List<Acl> closed = List.of(new Acl(Acl.ALL, new Id("digest", "owner:hash")));
    admin.ok(create("/svc", "", CreateMode.PERSISTENT, closed));
    admin.ok(create("/svc/secret", ""));
    fill("/svc/secret");

    assertThat(statusWith("refuses writes in /svc/…")).contains("names are hidden");
    assertThat(run("status --json") + page("/metrics") + page("/commands/limits"))
        .doesNotContain("secret");
    assertThat(run("status" + SUPER))
        .contains("refuses writes in /svc/secret")
        .doesNotContain("names are hidden");
  }

  @Test
  void withProtectedDataOnlyAnAdministratorSeesTheTenantsName() throws Exception {
    start("protect.root=true");
    defineShop("entries=1");

    assertThat(statusWith("a tenant uses 100 % of its limit entries=1")).doesNotContain("shop");
    assertThat(run("status" + SUPER)).contains("tenant shop uses 100 % of its limit entries=1");
  }
}
