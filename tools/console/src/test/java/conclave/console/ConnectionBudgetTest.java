package conclave.console;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.Target;
import conclave.console.access.Backend;
import conclave.console.ensemble.Member;
import conclave.harness.Await;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Visitors leave the console the connections with which it monitors the servers. */
@Tag("full")
class ConnectionBudgetTest {
  @AutoClose
  private final Fixture fixture = new Fixture("maxClientCnxns=10", "4lw.commands.whitelist=srvr");

  /** Opens sessions until one is refused. */
  private static List<Api> exhaust(Api api) {
    api.get("znodes/").ok();
    List<Api> sessions = new ArrayList<>();
    Api.Answer answer;
    while ((answer = api.post("session?ttlMs=600000", "")).status() == 201) {
      sessions.add(api.with("Conclave-Session", answer.json().text("token")));
    }
    assertThat(answer.refused("limit").text("detail")).contains("maxClientCnxns");
    return sessions;
  }

  private static void seesTheQuorum(Api api) throws Exception {
    Await.until(
        "the overview has a quorum",
        () -> api.get("overview").json().object("status").isTrue("quorum"));
  }

  @Test
  void aKnownLimitLeavesAReserve() throws Exception {
    List<Api> sessions = exhaust(fixture.api);
    assertThat(sessions).hasSize(5);
    fixture.api.as("user:p").get("znodes/").refused("limit");
    seesTheQuorum(fixture.api);
    sessions.get(0).delete("session").ok();
    Await.until("the place is free", () -> fixture.api.as("user:p").get("znodes/").status() == 200);
  }

  @Test
  void anUnknownLimitLeavesAConnection() throws Exception {
    Member withoutAdminServer =
        new Member(new InetSocketAddress("127.0.0.1", fixture.server.port()), null);
    Api api =
        fixture.open(
            new ConsoleOptions.Port(
                new InetSocketAddress("127.0.0.1", 0), null, false, List.of(), List.of()),
            new Backend(Target.of(fixture.server.connectString()), "SHA1", 0xfffff),
            List.of(withoutAdminServer));
    assertThat(exhaust(api)).hasSizeBetween(6, 8);
    seesTheQuorum(api);
  }
}
