package conclave.console;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ActivityTest {
  private static Request create(String path, List<Acl> acl) {
    return new Request.Create(OpCode.CREATE, path, null, acl, 0, 0);
  }

  @Test
  void visitorOfAnOpenServerSeesNoNameThatAnAclHides() throws IOException {
    try (Fixture fixture = new Fixture();
        RawClient owner = RawClient.connect(fixture.server.port())) {
      owner.auth("digest", Fixture.SUPER);
      owner.ok(create("/app", Acl.OPEN));
      // The console itself may list it, by its address.
      owner.ok(create("/app/closed", List.of(new Acl(Acl.ALL, new Id("ip", "127.0.0.1")))));
      owner.ok(create("/app/closed/hidden-name", Acl.OPEN));

      assertThat(fixture.api.get("activity").ok().text())
          .contains("/app/closed/…")
          .doesNotContain("hidden-name");
      assertThat(fixture.api.as(Fixture.SUPER).get("activity").ok().text())
          .contains("/app/closed/hidden-name");
      assertThat(
              fixture
                  .api
                  .get("authors?session=0x" + Long.toHexString(owner.sessionId()))
                  .ok()
                  .text())
          .contains("127.0.0.1:");
      assertThat(fixture.api.get("activity?sinceMs=1").ok().text())
          .contains("/app/closed/…")
          .doesNotContain("hidden-name");
      assertThat(fixture.api.get("activity?sinceMs=1&untilMs=2").ok().text())
          .doesNotContain("/app");
      fixture.api.get("activity?sinceMs=2&untilMs=1").refused("bad-request");
      fixture.api.get("activity?untilMs=noon").refused("bad-request");
      fixture.api.get("authors?session=1").refused("bad-request");
    }
  }

  @Test
  void theConsolesOwnReadsCanBeLeftOutOfTheHotPaths() throws IOException {
    try (Fixture fixture = new Fixture();
        RawClient app = RawClient.connect(fixture.server.port())) {
      app.ok(create("/browsed", Acl.OPEN));
      app.ok(new Request.GetData("/browsed", false));
      fixture.api.create("/edited", "");
      fixture.api.get("children/zookeeper").ok();
      fixture.api.get("children/browsed").ok();
      fixture.api.get("security").ok();
      fixture.api.get("overview").ok();

      assertThat(fixture.api.get("activity").ok().text())
          .contains("\"getChildrenPage\"", "\"getAcl\"", "/zookeeper/config");
      assertThat(fixture.api.get("activity?withoutConsole").ok().text())
          .contains("\"getData\"", "\"path\":\"/edited\"")
          .doesNotContain(
              "\"getChildrenPage\"", "\"getAcl\"", "/zookeeper/config", "\"sync\"", "word srvr");
    }
  }

  @Test
  void oneClosedZnodeHidesOnlyItsNamesAndThePagesThatTopLacks() throws IOException {
    try (Fixture fixture = new Fixture();
        RawClient owner = RawClient.connect(fixture.server.port())) {
      owner.auth("digest", "billing:secret");
      owner.ok(create("/billing", List.of(new Acl(Acl.ALL, new Id("auth", "")))));
      owner.ok(create("/billing/hidden-name", Acl.OPEN));

      assertThat(fixture.api.get("activity").ok().text())
          .contains("/billing/…")
          .doesNotContain("hidden-name");
      assertThat(fixture.api.as("billing:secret").get("activity").ok().text())
          .contains("/billing/hidden-name");
      fixture.api.get("clients").refused("forbidden");
      fixture.api.get("authors?session=0x1").refused("forbidden");
    }
  }

  @Test
  void aVisitorDoesNotGetTheListsByTheConsolesAddress() throws IOException {
    try (Fixture fixture = new Fixture("protect.subtrees=true", "protect.keys=true");
        RawClient owner = RawClient.connect(fixture.server.port())) {
      owner.auth("digest", Fixture.SUPER);
      owner.ok(new Request.SetAcl("/", List.of(new Acl(Acl.ALL, new Id("ip", "127.0.0.1"))), -1));

      fixture.api.get("activity").refused("forbidden");
      fixture.api.as("made:up").get("activity").refused("forbidden");
    }
  }

  @Test
  void aServerThatRequiresALoginShowsNoPathsWithoutOne() {
    try (Fixture fixture =
        new Fixture("enforce.auth.enabled=true", "enforce.auth.schemes=digest")) {
      fixture.api.as(Fixture.SUPER).create("/payroll", "");

      assertThat(fixture.api.get("activity").text()).doesNotContain("/payroll");
      assertThat(fixture.api.as(Fixture.SUPER).get("activity").text()).contains("/payroll");
    }
  }

  @Test
  void administratorOfAProtectedServerNeedsNoConsoleWithCredentials() {
    try (Fixture fixture = new Fixture("protect.subtrees=true")) {
      fixture.api.as(Fixture.SUPER).create("/app", "");
      assertThat(fixture.api.get("activity").ok().text())
          .contains("Znodes are left out")
          .doesNotContain("/app");
      fixture.api.get("authors?session=0x1").refused("forbidden");
      assertThat(fixture.api.as(Fixture.SUPER).get("activity").column("hotPaths", "path"))
          .contains("/app");
    }
  }
}
