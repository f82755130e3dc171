package conclave.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.client.Transaction;
import conclave.console.web.Fields;
import conclave.harness.Await;
import conclave.protocol.CreateMode;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.apache.curator.utils.ZKPaths;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A recursive deletion is one row of the history, and its undo restores everything. */
class RecursiveDeletionTest {
  @AutoClose private static final Fixture FIXTURE = new Fixture();
  private final Api api = FIXTURE.api;

  /** Creates 14 znodes. */
  static void fill(ConclaveClient client, String top) {
    Transaction all = client.transaction().create(top, null, CreateMode.PERSISTENT);
    for (String path : "a a/1 a/2 a/3 b b/1 b/1/x b/1/y b/2 c c/1 c/2 d".split(" ")) {
      all.create(top + "/" + path, path.getBytes(UTF_8), CreateMode.PERSISTENT);
    }
    all.commit().join().orThrow();
  }

  private List<Fields> rows(String target) {
    return api.get(target).json().objects("changes");
  }

  private Fields undo(Fields row) {
    return api.post(
            "undo"
                + row.text("path")
                + "?to=before+"
                + row.object("deletion").text("firstZxid")
                + "&deletedUpTo="
                + row.text("zxid"),
            "")
        .json();
  }

  private void deleteRecursively(String tool, String top) throws Exception {
    if (tool.equals("console")) {
      api.delete("subtrees" + top).ok();
      return;
    }
    try (ZooKeeper apache = new ZooKeeper(FIXTURE.server.connectString(), 30_000, event -> {})) {
      if (tool.equals("curator")) {
        ZKPaths.deleteChildren(apache, top, true);
      } else {
        assertThat(ZKUtil.deleteRecursive(apache, top, 3)).isTrue();
      }
    }
  }

  /** The console deletes with the code of {@code conclave delete -r}. */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(strings = {"zkCli", "curator", "console"})
  void eachToolsDeletionIsOneRow(String tool) throws Exception {
    String top = "/" + tool;
    try (ConclaveClient client = FIXTURE.connect()) {
      fill(client, top);
    }
    String before = api.get("exports" + top).ok().text();
    deleteRecursively(tool, top);
    List<Fields> rows = rows("history" + top + "?recursive&grouped&limit=2");
    assertThat(rows).extracting(row -> row.text("operation")).containsExactly("delete", "create");
    assertThat(rows.get(0).object("deletion").number("count")).isEqualTo(14);
    assertThat(rows("history" + top + "?grouped").get(0)).isEqualTo(rows.get(0));
    assertThat(rows("history" + top + "/b?grouped").get(0).object("deletion").number("count"))
        .isEqualTo(5);
    assertThat(undo(rows.get(0)).number("written")).isEqualTo(14);
    assertThat(api.get("exports" + top).text()).isEqualTo(before);
  }

  @Test
  void writesOfOtherClientsDuringTheDeletionAreKept() {
    try (ConclaveClient deleter = FIXTURE.connect()) {
      List.of("/mixed/a/1", "/mixed/a/2", "/mixed/b")
          .forEach(path -> deleter.ensurePath(path).join());
      deleter.delete("/mixed/a/1").join().orThrow();
      api.put("znodes/mixed/b", "late").ok();
      api.post("znodes/mixed/a/new?mode=container", "").ok();
      api.create("/mixed/a/new/x", "new");
      deleter.deleteTree("/mixed").join();
    }
    assertThat(
            ZnodeContract.allPages(
                api, "history/mixed?recursive&grouped&limit=1", "changes", "operation"))
        .containsExactly(
            "delete",
            "create",
            "create",
            "set-data",
            "create",
            "create",
            "create",
            "create",
            "create");
    Fields row = rows("history/mixed?grouped").get(0);
    assertThat(row.object("deletion").number("count")).isEqualTo(7);
    String firstZxid = row.object("deletion").text("firstZxid");
    assertThat(rows("history/mixed?grouped&at=" + firstZxid).get(0)).isEqualTo(row);
    assertThat(api.get("undo/mixed?to=before+" + row.text("zxid")).json().list("notes"))
        .singleElement()
        .asString()
        .contains("before " + firstZxid);
    assertThat(api.get("undo/mixed?to=before+" + firstZxid).json().list("notes")).isEmpty();
    assertThat(undo(row).list("skipped")).isEmpty();
    assertThat(api.get("subtrees/mixed").json().number("count")).isEqualTo(7);
    assertThat(List.of(api.data("/mixed/b"), api.data("/mixed/a/new/x")))
        .containsExactly("late", "new");
  }

  @Test
  void aQueuesConsumedItemsAreNoPartOfItsDeletion() {
    try (ConclaveClient client = FIXTURE.connect()) {
      List.of("/queue/consumed", "/queue/left").forEach(path -> client.ensurePath(path).join());
      client.delete("/queue/consumed").join().orThrow();
      client.ensurePath("/queue/later").join();
      client.deleteTree("/queue").join();
    }
    assertThat(rows("history/queue?recursive&grouped&limit=3"))
        .extracting(row -> row.text("path") + " " + row.object("deletion").number("count"))
        .containsExactly("/queue 3", "/queue/later 0", "/queue/consumed 0");
  }

  @Test
  void aDeletedRangeOfKeysIsOneRowWhoseUndoChangesNoOtherKey() {
    List.of("a/x/1", "a/y/1", "a/y/2").forEach(key -> api.post("key?key=range/" + key, key).ok());
    api.delete("keys?prefix=range/a/").ok();
    api.post("key?key=range/a/later", "").ok();
    Fields row = rows("keys/history?key=range/&recursive&grouped&limit=2").get(1);
    assertThat(row.text("path") + row.object("deletion").number("count")).isEqualTo("range/a/3");
    api.post(
            "keys/undo?key=range/a/&recursive&to=before+%1$s&deletedIn=%1$s"
                .formatted(row.text("zxid")),
            "")
        .ok();
    assertThat(api.get("keys?prefix=range/a/").json().number("count")).isEqualTo(4);
  }

  @Test
  void aMomentWithoutAZoneIsInTheGivenOne() throws Exception {
    long firstMs = api.post("znodes/timed", "first").json().object("stat").number("mtimeMs");
    Await.until("the clock has advanced", () -> System.currentTimeMillis() > firstMs);
    api.put("znodes/timed", "second").ok();
    String local =
        Instant.ofEpochMilli(firstMs).atZone(ZoneId.of("Asia/Tokyo")).toLocalDateTime().toString();
    assertThat(api.get("history/timed?zone=Asia/Tokyo&at=" + local).ok().text())
        .contains("first")
        .doesNotContain("second");
    assertThat(rows("history/timed?at=0s+ago")).hasSize(2);
    api.get("history/timed?at=whenever").refused("bad-request");
    api.get("history/timed?at=latest&zone=Nowhere").refused("bad-request");
  }
}
