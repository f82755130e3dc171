package conclave.console;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.Target;
import conclave.console.access.Backend;
import conclave.console.ensemble.Member;
import conclave.console.history.BoundedArchive;
import conclave.harness.Await;
import conclave.harness.Directories;
import conclave.protocol.HostPort;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryTest {
  @AutoClose private final Fixture fixture = new Fixture();
  private final Api api = fixture.api;

  @Test
  void aDeletionIsFoundAndUndoneOnlyAsShown() {
    api.create("/app/url", "db1");
    api.put("znodes/app/url", "db2").ok();
    api.delete("subtrees/app").ok();
    assertThat(ZnodeContract.allPages(api, "history/app?recursive&limit=1", "changes", "operation"))
        .containsExactly("delete", "delete", "set-data", "create", "create");
    String undo = "undo/app?to=before+" + api.get("history/app").column("changes", "zxid").get(0);
    Api shown = api.with("If-Match", api.get(undo).json().text("etag"));
    api.create("/app/new", "");
    shown.post(undo, "").refused("changed");
    api.delete("subtrees/app").ok();
    assertThat(shown.post(undo, "").json().number("written")).isEqualTo(2);
    assertThat(api.data("/app/url")).isEqualTo("db2");
    api.get("undo/app?to=whenever").refused("bad-request");
  }

  @Test
  void theHistoryOfAStoppedServerSaysWhereItEnds(@TempDir Path copy) throws Exception {
    String last = api.post("znodes/early", "").json().object("stat").text("mzxid");
    assertThat(api.get("history/early").ok().text()).doesNotContain("history ends");
    Directories.copy(fixture.server.dataDir(), copy);
    api.create("/late", "");
    try (Console stale =
        new Console(
            new ConsoleOptions(
                new ConsoleOptions.Port(
                    new InetSocketAddress("127.0.0.1", 0), null, false, List.of(), List.of()),
                new Backend(Target.of(fixture.server.connectString()), "SHA1", 0xfffff),
                () ->
                    List.of(
                        new Member(
                            new HostPort("127.0.0.1", fixture.server.server().clientPort()),
                            null,
                            false)),
                null,
                new BoundedArchive(copy, copy)))) {
      assertThat(new Api(stale.url(), Map.of()).get("history/late").ok().text())
          .contains("The history ends at zxid " + last);
    }
  }

  @Test
  void aZnodeThatWasProtectedLaterStaysHiddenAfterItsDeletion() {
    String zxid =
        api.post("znodes/app/vault?parents", "secret").json().object("stat").text("mzxid");
    api.put(
            "acls/app/vault",
            Api.json("{'acl':[{'scheme':'ip','id':'127.0.0.1','permissions':'cdrwa'}]}"))
        .ok();
    api.post("undo/?to=" + zxid, "").refused("forbidden");
    api.delete("znodes/app/vault").ok();
    assertThat(api.get("history/?recursive").ok().text()).doesNotContain("secret");
    api.post("undo/app/vault?to=" + zxid, "").refused("forbidden");
    assertThat(api.as(Fixture.SUPER).get("history/app/vault").ok().text()).contains("secret");
  }

  @Test
  void theShapeOfTheTreeMakesNoAdministrator() {
    api.as("kafka:k").post("znodes/kafka?acl=auth::cdrwa&acl=world:anyone:r", "").ok();
    api.get("clients").refused("forbidden");
    api.get("history/").refused("forbidden");
    api.as("kafka:k").get("clients").refused("forbidden");
  }

  @Test
  void openZnodesBelowAClosedOneAreHiddenFromHistoryClientsAndEvents() throws Exception {
    Api owner = api.as("app:a").inSession();
    String open = "acl=world:anyone:cdrwa";
    api.post("znodes/apps", "").ok();
    String zxid;
    try (Events events = new Events(api, "path=/apps&recursive")) {
      owner.post("znodes/apps/vault?acl=auth::cdrwa", "").ok();
      owner.post("znodes/apps/vault/open/kept?parents&" + open, "secret").ok();
      zxid =
          owner
              .post("znodes/apps/vault/open/name?mode=ephemeral&" + open, "secret")
              .json()
              .object("stat")
              .text("mzxid");
      api.post("znodes/apps/public", "shown").ok();
      assertThat(List.of(events.next(), events.next()))
          .containsExactly("ready", "created /apps/public");
    }
    String details = "client?session=" + owner.put("session", "").json().text("id");
    Await.until("the owner sees it", () -> owner.get(details).text().contains("/open/name"));
    assertThat(api.get(details).json().list("ephemerals")).isEmpty();
    assertThat(api.get("history/?recursive").ok().text()).contains("shown").doesNotContain("vault");

    owner.delete("subtrees/apps/vault").ok();
    assertThat(api.get("history/?recursive").ok().text()).doesNotContain("vault");
    assertThat(api.get("history/apps/vault/open/kept").ok().text()).doesNotContain("secret");
    api.get("undo/apps/vault/open?to=" + zxid).refused("forbidden");
    assertThat(owner.get("history/?recursive").ok().text()).contains("secret");
  }

  @Test
  void aSessionsProtectedPathsAreNotListed() throws Exception {
    Api owner = api.as("app:a").inSession();
    api.post("znodes/app", "");
    owner.post("znodes/app/private?acl=auth::cdrwa", "").ok();
    owner.post("znodes/app/private/name?mode=ephemeral", "").ok();
    String details = "client?session=" + owner.put("session", "").json().text("id");
    Await.until("the owner sees it", () -> owner.get(details).text().contains("/app/private/name"));
    assertThat(api.get(details).json().list("ephemerals")).isEmpty();
  }

  @Test
  void historyAndClientsNeedAllPermissionsOnTheRoot() {
    Api admin = api.as("admin:a");
    admin
        .put(
            "acls/",
            Api.json(
                "{'acl':[{'scheme':'auth','permissions':'cdrwa'},{'scheme':'world','id':'anyone','permissions':'cdrw'}]}"))
        .ok();
    for (String target : List.of("history/", "undo/?to=latest", "clients", "client?session=0x1")) {
      api.as("admin:wrong").get(target).refused("forbidden");
      admin.get(target).ok();
    }
  }
}
