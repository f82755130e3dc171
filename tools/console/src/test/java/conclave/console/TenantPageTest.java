package conclave.console;

import static conclave.console.Api.json;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

@Tag("slow")
class TenantPageTest extends PageFixture {
  private static final String ALL = Keys.chord(Keys.CONTROL, "a");

  @Test
  void aTenantIsShownAndItsLimitsAreEdited() throws Exception {
    String znode = "/zookeeper/tenants/cafe";
    api.create("/cafe/menu", "x".repeat(90_000));
    api.create(
        znode,
        "login=digest:%s\nlogin=etcd:cafe\npath=/cafe\nprefix=cafe/\nbytes=102400\nsessions=50"
            .formatted(Fixture.digest("ann:secret")));
    api.create(
        "/zookeeper/tenants/hadoop",
        "login=sasl:yarn\nlogin=sasl:hdfs\npath=/rmstore\nentries=100000\noperationsPerSecond=2000");

    open("clients")
        .sees("digest:ann:", "open to all", "cafe/", "88 %", "of 100KiB", "0 of 2000", "Requests/s")
        .inspect("tenants");
    api.create("/zookeeper/tenants/markup", "login=x509:CN=<img src=x onerror=alert(1)>");
    browser
        .sees("<img src=x")
        .click("Limit…")
        .type("[name=bytes]", ALL, "much")
        .click("Save")
        .sees("expected a size")
        .inspect("tenant-limits")
        .type("[name=bytes]", ALL, "2MiB")
        .type("[name=sessions]", ALL, Keys.DELETE)
        .confirm("Save")
        .sees("of 2MiB");
    assertThat(api.data(znode)).endsWith("prefix=cafe/\nbytes=2097152");

    browser.click("Limit…").type("[name=watches]", "5");
    api.post("tenants/cafe", json("{'watches':6}")).ok();
    browser.click("Save").sees("has changed since you read it");

    try (ConclaveClient client = fixture.connect()) {
      for (int i = 0; i < 2_000; i++) {
        client.getData("/cafe").join();
      }
    }
    open("traffic?by=reads")
        .click("Limit…")
        .sees("Limits of cafe")
        .type("[name=operationsPerSecond]", "100")
        .confirm("Save");
    assertThat(api.data(znode)).contains("operationsPerSecond=100", "watches=6");

    var readOnly =
        new ConsoleOptions.Port(
            new InetSocketAddress("127.0.0.1", 0), null, true, List.of(), List.of());
    browser
        .open(fixture.open(readOnly, fixture.server.connectString()).url() + "#/clients")
        .sees("of 2MiB", "Requests/s");
    assertThat(browser.text()).doesNotContain("Limit…");

    api.as(Fixture.SUPER).put("acls/zookeeper/tenants", json(TenantApiTest.ONLY_CALLER)).ok();
    open("clients").sees("Not permitted on /zookeeper/tenants", "Sessions").lacks("of 2MiB");
  }
}
