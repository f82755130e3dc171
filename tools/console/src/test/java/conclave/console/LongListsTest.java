package conclave.console;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.Target;
import conclave.admin.text.Moment;
import conclave.client.ConclaveClient;
import conclave.client.Transaction;
import conclave.console.access.Backend;
import conclave.console.ensemble.Member;
import conclave.harness.FrameRelay;
import conclave.history.Archive;
import conclave.history.DataDirectory;
import conclave.history.HistoryException;
import conclave.protocol.CreateMode;
import conclave.protocol.OpCode;
import conclave.state.StateMachine;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the replays and the requests behind long lists and deep paths. */
class LongListsTest {
  @AutoClose private final Fixture fixture = new Fixture();
  @AutoClose private final ConclaveClient client = fixture.connect();
  @AutoClose private final FrameRelay relay = new FrameRelay(fixture.server::port);
  @AutoClose private Console console;
  private final AtomicInteger replays = new AtomicInteger();
  private final List<OpCode> requests = new CopyOnWriteArrayList<>();
  private Api api;

  @BeforeEach
  void open() throws Exception {
    client.ensurePath("/p").join();
    Archive files = DataDirectory.open(fixture.server.dataDir(), fixture.server.dataDir());
    Archive counted =
        new Archive() {
          @Override
          public StateMachine stateAt(Moment moment) throws HistoryException {
            return files.stateAt(moment);
          }

          @Override
          public void replay(Listener listener) throws HistoryException {
            replays.incrementAndGet();
            files.replay(listener);
          }
        };
    console =
        new Console(
            new ConsoleOptions(
                new ConsoleOptions.Port(
                    new InetSocketAddress("127.0.0.1", 0), null, false, List.of(), List.of()),
                new Backend(Target.of(relay.connectString()), "SHA1", 0xfffff),
                () ->
                    List.of(
                        new Member(
                            new InetSocketAddress("127.0.0.1", fixture.server.port()),
                            Fixture.endpoint(fixture.server.server().adminPort(), "/commands"))),
                Fixture.keysAt(fixture.etcd),
                counted));
    api = new Api(console.url(), Map.of());
  }

  private List<String> createChildren(int count) {
    List<String> names = IntStream.range(0, count).mapToObj("n%04d"::formatted).toList();
    Transaction all = client.transaction();
    names.forEach(name -> all.create("/p/" + name, null, CreateMode.PERSISTENT));
    all.commit().join().orThrow();
    return names;
  }

  @Test
  void allPagesOfAHistoryTakeTwoReplays() {
    List<String> names = createChildren(95);
    for (int i = 0; i < 25; i++) {
      api.post("key?key=k" + i, "").ok();
    }
    assertThat(ZnodeContract.allPages(api, "history/p?recursive&limit=10", "changes", "path"))
        .startsWith(names.reversed().stream().map(name -> "/p/" + name).toArray())
        .hasSize(96);
    assertThat(
            ZnodeContract.allPages(api, "keys/history?key=k&recursive&limit=5", "changes", "path"))
        .doesNotHaveDuplicates()
        .hasSize(25);
    assertThat(replays).hasValue(4);
  }

  @Test
  void anotherVisitorDoesNotContinueAHistory() {
    Api owner = api.as(Fixture.SUPER);
    owner.post("znodes/p/vault?acl=auth::cdrwa", "secret").ok();
    owner.delete("znodes/p/vault").ok();
    createChildren(2);
    String target = "history/p?recursive&limit=1";
    String next = owner.get(target).json().text("next");
    next = owner.get(target + "&after=" + next).json().text("next");
    assertThat(api.get(target + "&after=" + next).ok().text()).doesNotContain("secret");
  }

  @Test
  void thePagesOfAChangingParentDoNotEachListIt() {
    List<String> names = new ArrayList<>(createChildren(1_200));
    relay.beforeEach(op -> {
      if (op.name().contains("CHILDREN")) {
        requests.add(op);
      }
    });
    List<Object> listed = new ArrayList<>();
    for (String after = ""; after != null; ) {
      names.add("z" + names.size());
      client.create("/p/" + names.getLast(), null, CreateMode.PERSISTENT).join().orThrow();
      Api.Answer page = api.get("children/p?limit=100&after=" + after);
      listed.addAll(page.column("children", "name"));
      after = page.json().has("next") ? page.json().text("next") : null;
    }
    assertThat(listed).isEqualTo(names);
    assertThat(requests).hasSizeBetween(2, 3);
  }

  @Test
  void aRepeatedPageShowsTheCurrentChildren() {
    createChildren(1_200);
    String second =
        "children/p?limit=10&after=" + api.get("children/p?limit=10").json().text("next");
    api.get(second).ok();
    client.create("/p/n0010a", null, CreateMode.PERSISTENT).join().orThrow();
    assertThat(api.get(second).column("children", "name")).contains("n0010a");
  }

  @Test
  void aDeepPathIsRefusedAfterFewRequests() {
    api.get("znodes/p").ok();
    relay.beforeEach(requests::add);
    api.post("znodes/p" + "/d".repeat(15_000) + "?parents", "").refused("too-large");
    api.inSession().put("locks/p" + "/d".repeat(15_000), "").refused("too-large");
    api.get("quotas/p" + "/d".repeat(15_000)).ok();
    String longNames = "znodes/p" + "/a-name-of-thirty-characters---".repeat(900);
    api.post(longNames + "?parents", "").refused("too-large");
    assertThat(api.post(longNames, "").refused("no-node").text("detail")).hasSizeLessThan(1_000);
    String export = "{'format':'conclave-export-1','znodes':[{'path':'/'},{'path':'%s'}]}";
    api.post("imports/i", Api.json(export.formatted("/a".repeat(600_000)))).refused("too-large");
    assertThat(requests.size()).isLessThan(300);
  }
}
