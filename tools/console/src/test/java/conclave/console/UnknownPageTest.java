package conclave.console;

import static conclave.console.Fixture.call;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.Target;
import conclave.client.ConclaveClient;
import conclave.console.access.Backend;
import conclave.console.ensemble.Member;
import conclave.harness.FrameRelay;
import conclave.harness.Http;
import conclave.protocol.CreateMode;
import conclave.protocol.OpCode;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** The pages show what they know, and say what they don't. */
@Tag("slow")
class UnknownPageTest extends PageFixture {
  private static final String ALL = Keys.chord(Keys.CONTROL, "a");
  private static final ConsoleOptions.Port ANY_PORT =
      new ConsoleOptions.Port(
          new InetSocketAddress("127.0.0.1", 0), null, false, List.of(), List.of());

  private static String pageOf(ConclaveClient client) {
    return "#/clients?session=0x" + Long.toHexString(client.sessionId());
  }

  @Test
  void listsThatTheMembersRefuseAreUnknown() throws Exception {
    try (Fixture own = new Fixture("4lw.commands.whitelist=srvr,mntr,cons,conf");
        ConclaveClient client = own.connect()) {
      client.create("/held", null, CreateMode.EPHEMERAL).join().orThrow();
      Member withoutAdminServer =
          new Member(new InetSocketAddress("127.0.0.1", own.server.port()), null);
      Api blind =
          own.open(
              ANY_PORT,
              new Backend(Target.of(own.server.connectString()), "SHA1", 0xfffff),
              List.of(withoutAdminServer));
      browser
          .open(blind.url() + pageOf(client))
          .sees("Ephemeral znodes\nunknown", "Watched znodes\nunknown", "enable its AdminServer")
          .inspect("session-unknown");
      browser.open(blind.url() + "#/clients").sees("No complete answer").lacks("wchc");
      open("overview");
    }
  }

  @Test
  void aSessionHasItsLoginItsWatchesOnChildrenAndItsOperationInWords() throws Exception {
    try (ConclaveClient client = fixture.connect()) {
      client.addAuth("digest", "billing:secret".getBytes(UTF_8)).join();
      client.ensurePath("/listed").join();
      client.getChildrenAndWatch("/listed").join().orThrow();
      client.transaction().setData("/listed", null, -1).commit().join().orThrow();
      browser
          .open(api.url() + pageOf(client))
          .sees("billing", "Tenant", "Watched znodes\n1", "/listed", "transaction")
          .inspect("session");
      open("clients?contains=BILL").sees("billing", "1 session").inspect("clients-by-name");
    }
  }

  @Test
  void withoutAnyListTheSessionsAreUnknown() throws Exception {
    try (Fixture own = new Fixture("4lw.commands.whitelist=srvr");
        ConclaveClient client = own.connect()) {
      Api blind =
          own.open(
              ANY_PORT,
              new Backend(Target.of(own.server.connectString()), "SHA1", 0xfffff),
              List.of(new Member(new InetSocketAddress("127.0.0.1", own.server.port()), null)));
      browser.open(blind.url() + "#/clients").sees("Sessions\nunknown").lacks("0 sessions");
      browser.open(blind.url() + pageOf(client)).sees("unknown whether this session lives");
      open("overview");
    }
  }

  @Test
  void dataIsOldWhileItsRenewalIsLate() throws Exception {
    CompletableFuture<Void> seen = new CompletableFuture<>();
    try (FrameRelay relay = new FrameRelay(fixture.server::port)) {
      Api slow = fixture.open(ANY_PORT, relay.connectString());
      browser.open(slow.url() + "#/clients").sees("Connected for");
      relay.beforeEach(request -> seen.join());
      try {
        browser.sees("Not live").has(".old").lacks("No server is available");
      } finally {
        seen.complete(null);
      }
      browser.lacks("Not live");
      open("overview");
    }
  }

  @Test
  void aPathMayEndWithASlash() {
    try (ConclaveClient client = fixture.connect()) {
      new Programs(client, "").ephemeral("/shop/stock/lock-0000000001", "worker-1");
      open("coordination?path=/shop/").sees("/shop/stock", "worker-1", "Since request");
    }
  }

  @Test
  void theConsolesProbesOfEtcdsPortAreNoCause() throws Exception {
    try (Fixture own = new Fixture()) {
      for (int i = 0; i < 8; i++) {
        // The read by which the console finds a member fails, as it does without a quorum.
        Http.at(own.etcd.url().getPort())
            .post("/v3/kv/range", Api.json("{'key':'AA==','count_only':true,'revision':'99'}"));
      }
      call(own.etcd, "auth/user/add", "name", "root", "password", "p");
      call(own.etcd, "auth/user/grant", "user", "root", "role", "root");
      call(own.etcd, "auth/enable");
      for (int i = 0; i < 8; i++) {
        own.api.get("clients").refused("forbidden");
        own.api.get("leases").refused("unauthenticated");
      }
      Api root = own.api.as(Fixture.SUPER);
      browser.until(
          "the members count them", () -> root.get("activity").text().contains(" failed "));
      browser
          .open(own.api.url() + "#/overview")
          .click("Log in")
          .type("[name=user]", "super")
          .type("[name=password]", "secret")
          .confirm("Log in")
          .sees("digest:super");
      assertThat(root.get("activity?withoutConsole").ok().text()).doesNotContain(" failed ");
      assertThat(browser.text()).doesNotContain(" failed ");
      open("overview");
    }
  }

  @Test
  void aRunningDeletionCantBeCancelled() throws Exception {
    api.create("/doomed/child", "");
    CompletableFuture<Void> seen = new CompletableFuture<>();
    try (FrameRelay relay = new FrameRelay(fixture.server::port)) {
      Api slow = fixture.open(ANY_PORT, relay.connectString());
      browser
          .open(slow.url() + "#/data?path=/doomed")
          .click("Delete…")
          .sees("Cancel")
          .type("[name=confirmation]", "doomed");
      relay.beforeEach(op -> {
        if (op == OpCode.SYNC) {
          seen.join();
        }
      });
      try {
        browser.click("Delete 2 znodes").sees("Working…").lacks("Cancel");
        browser.press(Keys.ESCAPE).press(Keys.ESCAPE).has("dialog[open]");
      } finally {
        seen.complete(null);
      }
      browser.has("body:not(:has(dialog))");
      api.get("znodes/doomed?consistency=linearizable").refused("no-node");
      open("overview");
    }
  }

  @Test
  void theHistoryFollowsChangesAndANoticeBelongsToItsView() {
    api.create("/live/a", "first");
    open("history?path=/live").sees("first");
    api.put("znodes/live/a", "elsewhere").ok();
    browser.sees("elsewhere").click("Undo…").confirm("Write 1 change").sees("Undo finished");
    browser.type("[name=path]", "/a", Keys.ENTER).lacks("Undo finished");
  }

  @Test
  void aLimitWithoutEffectIsRefused() {
    api.get("znodes/").ok();
    open("clients")
        .click("Limit…")
        .type("dialog input.mono", ALL, "worker-1")
        .sees("No client has such a name")
        .has("dialog button.primary:disabled")
        .type("dialog input.mono", ALL, "ip:10.0.0.7")
        .type("[name=operationsPerSecond]", "1e3")
        .click("Save")
        .has("[name=operationsPerSecond]:invalid")
        .type("[name=operationsPerSecond]", ALL, "1000")
        .confirm("Save");
    assertThat(api.data("/zookeeper/quota/zookeeper/clients/ip:10.0.0.7/zookeeper_limits"))
        .isEqualTo("operationsPerSecond=1000");
  }

  @Test
  void aLimitOfTheConsolesAddressHasAWarningAndCanBeRemoved() throws Exception {
    List<ConclaveClient> noisy = new ArrayList<>();
    try (Fixture own = new Fixture()) {
      own.api.create("/jobs", "");
      for (int i = 0; i < 20; i++) {
        noisy.add(own.connect());
        noisy.getLast().getData("/jobs").join();
      }
      browser
          .open(own.api.url() + "#/traffic")
          .click("Limit…")
          .sees("The console is among these clients")
          .inspect("limit-of-console")
          .type("dialog input.mono", ALL, "ip:10.0.0.7")
          .lacks("The console is among these clients")
          .type("dialog input.mono", ALL, "ip:127.0.0.0/8")
          .sees("The console is among these clients")
          .type("dialog input.mono", ALL, "ip:127.0.0.1")
          .type("[name=bytesPerSecond]", "1")
          .confirm("Save");
      // Each of these reads uses the quota of five seconds, and so does that of another visitor.
      noisy.forEach(client -> client.getData("/jobs"));
      CompletableFuture<?> visitor = CompletableFuture.runAsync(() -> own.api.get("znodes/jobs"));

      browser.click("Limit…").type("[name=bytesPerSecond]", ALL, Keys.DELETE).confirm("Save");

      own.api
          .get("znodes/zookeeper/quota/zookeeper/clients/ip:127.0.0.1/zookeeper_limits")
          .refused("no-node");
      visitor.join();
      open("overview");
    } finally {
      noisy.forEach(ConclaveClient::closeAsync);
    }
  }

  @Test
  void anUndoBelowAFormerlyClosedZnodeNamesThatReason() {
    String acl = Api.json("{'acl':[{'scheme':'%s','id':'%s','permissions':'cdrwa'}]}");
    api.create("/team/once/open", "old");
    api.put("acls/team/once", acl.formatted("ip", "10.0.0.1")).ok();
    api.as(Fixture.SUPER).put("acls/team/once", acl.formatted("world", "anyone")).ok();
    api.put("znodes/team/once/open", "new").ok();
    open("history?path=/team/once/open")
        .click("Undo…")
        .sees("ancestor was closed to you at some time");
  }
}
