package conclave.console;

import static conclave.console.Api.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.console.web.Fields;
import conclave.harness.Await;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TenantApiTest {
  static final String ONLY_CALLER = "{'acl':[{'scheme':'auth','permissions':'cdrwa'}]}";

  @AutoClose private static final Fixture FIXTURE = new Fixture();

  private final Api api = FIXTURE.api;

  private static Fields limit(Fields tenant, String name) {
    return tenant.objects("limits").stream()
        .filter(limit -> limit.text("name").equals(name))
        .findAny()
        .orElseThrow();
  }

  @Test
  void aTenantIsListedWithItsUseAndWithoutHashes() throws Exception {
    String login = Fixture.digest("ann:secret");
    api.create("/listed/a", "");
    api.create(
        "/zookeeper/tenants/listed",
        "login=digest:" + login + "\npath=/listed\nprefix=l/\nentries=8\noperationsPerSecond=900");

    assertThat(api.get("tenants").column("tenants", "name")).contains("listed");
    assertThat(api.get("tenants").text()).doesNotContain(login.substring("ann:".length()));
    Fields tenant = api.get("tenants/listed").json();
    assertThat(tenant.list("logins")).singleElement().asString().startsWith("digest:ann:");
    assertThat(tenant.list("openPaths")).isEqualTo(List.of("/listed"));
    assertThat(tenant.list("prefixes")).isEqualTo(List.of("l/"));
    assertThat(limit(tenant, "entries").number("percent")).isEqualTo(25);
    assertThat(limit(tenant, "bytes").has("limit")).isFalse();
    Await.until(
        "a rate is known",
        () -> limit(api.get("tenants/listed").json(), "operationsPerSecond").has("used"));
  }

  @Test
  void limitsAreSetEnforcedAndRemoved() {
    api.create("/limited", "");
    api.create("/zookeeper/tenants/limited", "path=/limited\nwatches=7");

    api.post("tenants/limited", json("{'bytes':'1.5 MiB','entries':1}")).ok();
    api.post("znodes/limited/a", "data").refused("bad-request");
    assertThat(limit(api.get("tenants/limited").json(), "bytes").text("limitText"))
        .isEqualTo("1536KiB");

    api.post("tenants/limited", json("{'bytes':null,'entries':'none'}")).ok();
    assertThat(api.data("/zookeeper/tenants/limited")).isEqualTo("path=/limited\nwatches=7");
  }

  @Test
  void badInputAndAStaleEtagChangeNothing() {
    api.create("/zookeeper/tenants/stable", "watches=7");
    Api stale = api.with("If-Match", api.get("tenants/stable").json().text("etag"));
    stale.post("tenants/stable", json("{'watches':8}")).ok();

    stale.post("tenants/stable", json("{'watches':9}")).refused("changed");
    for (String body :
        List.of("{'byte':1}", "{'bytes':'much'}", "{'watches':0}", "{'entries':-1}", "[]")) {
      api.post("tenants/stable", json(body)).refused("bad-request");
    }
    api.post("tenants/missing", "{}").refused("not-found");
    api.get("tenants/missing").refused("not-found");
    var readOnly =
        new ConsoleOptions.Port(
            new InetSocketAddress("127.0.0.1", 0), null, true, List.of(), List.of());
    FIXTURE
        .open(readOnly, FIXTURE.server.connectString())
        .post("tenants/stable", json("{'watches':9}"))
        .refused("read-only");
    assertThat(api.data("/zookeeper/tenants/stable")).isEqualTo("watches=8");
  }

  @Test
  void theConsoleIsNotCountedForATenantThatItShows() {
    try (Fixture fresh = new Fixture()) {
      try (ConclaveClient setup = fresh.connect()) {
        setup.blocking().ensurePath("/app");
        setup.blocking().ensurePath("/zookeeper/tenants/app");
        setup.blocking().setData("/zookeeper/tenants/app", "path=/app".getBytes(UTF_8));
      }

      fresh.api.get("clients").ok();
      fresh.api.post("tenants/app", json("{'sessions':5}")).ok();
      fresh.api.get("tenants").ok();

      Fields sessions = limit(fresh.api.get("tenants/app").json(), "sessions");
      assertThat(sessions.text("usedText")).isEqualTo("0");
    }
  }

  @Test
  void aVisitorSeesNoUseAndNoClosedTenantAndChangesNothing() {
    try (Fixture secured = new Fixture("protect.root=true")) {
      Api admin = secured.api.as(Fixture.SUPER);
      admin.create("/zookeeper/tenants/app", "watches=7");

      assertThat(limit(admin.get("tenants/app").json(), "watches").has("used")).isTrue();
      assertThat(limit(secured.api.get("tenants/app").json(), "watches").has("used")).isFalse();
      assertThat(secured.api.get("tenants").json().list("gaps")).hasSize(1);
      secured.api.post("tenants/app", json("{'watches':9}")).refused("forbidden");

      admin.put("acls/zookeeper/tenants", json(ONLY_CALLER)).ok();
      assertThat(secured.api.get("tenants").refused("forbidden").text("detail")).contains("Log in");
      admin.post("tenants/app", json("{'watches':9}")).ok();
    }
  }

  @Test
  @Tag("slow")
  void aTenantThatSlowsTheConsoleCanLoseItsLimit() throws Exception {
    try (Fixture own = new Fixture()) {
      own.api.create("/zookeeper/tenants/local", "login=ip:127.0.0.0/8");
      assertThat(own.api.get("console-match?login=ip:127.0.0.0/8").text()).contains("true");
      assertThat(own.api.get("console-match?login=ip:10.0.0.0/8&login=x").text()).contains("false");
      own.api.post("tenants/local", json("{'bytesPerSecond':1}")).ok();

      assertThat(limit(own.api.get("tenants/local").json(), "bytesPerSecond").number("limit"))
          .isOne();
      own.api.post("tenants/local", json("{'bytesPerSecond':null}")).ok();

      assertThat(own.api.data("/zookeeper/tenants/local")).doesNotContain("bytesPerSecond");
    }
  }
}
