package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Http;
import conclave.harness.RawClient;
import conclave.protocol.CreateMode;
import conclave.report.json.Json;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/** The commands and HTTP operations whose work depends on sessions, leases, tenants and claims. */
final class GrowthOfClients implements GrowthTest.Steps {
  @Override
  public void take(GrowthSite site, int scale) throws Exception {
    tenants(site, 30 * scale);
    claims(site, 30 * scale);
    List<RawClient> sessions = new ArrayList<>();
    try {
      for (int i = 0; i < 100 * scale; i++) {
        sessions.add(RawClient.connect(site.server.port(), 40_000));
        sessions.getLast().ok(SmallServer.create("/owned" + i, 0, CreateMode.EPHEMERAL));
      }
      String session = "?session=0x" + Long.toHexString(sessions.getLast().sessionId());
      site.get("listClients", "clients?limit=1000");
      site.get("readClient", "client" + session);
      site.get("listAuthors", "authors" + session);
      site.get("readOverview", "overview");
      site.get("readSecurity", "security");
      site.get("readActivity", "activity");
      site.ask("status");
      site.ask("top");
      site.ask("report", site.dir.resolve("report.zip"));
    } finally {
      for (RawClient session : sessions) {
        session.close();
      }
    }
    Http etcd = Http.at(site.server.server().etcdClientPort());
    for (int i = 0; i < 200 * scale; i++) {
      assertThat(etcd.post("/v3/lease/grant", "{\"TTL\":1000}").statusCode()).isEqualTo(200);
    }
    site.pages("listLeases", "leases?limit=100");
  }

  private static void tenants(GrowthSite site, int count) throws Exception {
    StringBuilder yaml = new StringBuilder("tenants:\n");
    for (int i = 0; i < count; i++) {
      yaml.append("  t%s: {paths: [/teams/%1$s], prefixes: [%1$s/]}\n".formatted(i));
    }
    site.ask("tenant apply", Files.writeString(site.dir.resolve("tenants.yaml"), yaml));
    site.ask("tenant list");
    site.ask("tenant export");
    site.ask("tenant set", "t1", "entries=1000");
    site.get("listTenants", "tenants");
    site.get("readTenant", "tenants/t1");
    site.ask("tenant remove", "t1");
  }

  private static void claims(GrowthSite site, int count) throws Exception {
    String opened = site.call("openSession", "POST", "session?ttlMs=600000", "");
    Http plain = site.api;
    site.api = plain.header("Conclave-Session", (String) Json.parseObject(opened).get("token"));
    claim(site, "acquireLock", "locks/locks/", "", count);
    claim(site, "campaign", "elections/elections/", "name", count);
    claim(site, "registerService", "services/s/orders/", "{\"address\":\"a\",\"port\":1}", count);
    site.call("renewSession", "PUT", "session", "");
    site.get("readLock", "locks/locks/1");
    site.get("readElection", "elections/elections/1");
    site.pages("listCoordination", "coordination/?limit=20");
    site.call("releaseLock", "DELETE", "locks/locks/1", "");
    site.call("resign", "DELETE", "elections/elections/1", "");
    site.call("withdrawService", "DELETE", "services/s/orders/1", "");
    site.call("closeSession", "DELETE", "session", "");
    site.api = plain;
  }

  private static void claim(
      GrowthSite site, String operation, String parent, String body, int count) throws Exception {
    site.time(
        operation,
        () -> {
          for (int i = 0; i < count; i++) {
            site.send("PUT", parent + i, body);
          }
        });
  }
}
