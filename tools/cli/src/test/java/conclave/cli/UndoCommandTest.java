package conclave.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.cli.common.ExitCode;
import conclave.client.ConclaveClient;
import conclave.client.Transaction;
import conclave.harness.Command;
import conclave.harness.Jvm;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Id;
import conclave.testkit.ConclaveExtension;
import conclave.testkit.TestServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code undo} and {@code history} on the directory of a running server. */
@Timeout(300)
class UndoCommandTest {
  @RegisterExtension
  static final ConclaveExtension SERVER = new ConclaveExtension("extendedTypesEnabled=true");

  @RegisterExtension final Captured captured = new Captured();
  private final InputStream realIn = System.in;
  private ConclaveClient client;

  @BeforeEach
  void connect() {
    client = ConclaveClient.connect(SERVER.connectString()).join();
  }

  @AfterEach
  void disconnect() {
    System.setIn(realIn);
    client.close();
  }

  private String run(int exitCode, String... words) {
    captured.reset();
    Stream<String> source = Stream.of("--from", SERVER.server().dataDir().toString());
    assertThat(Main.execute(Stream.concat(Stream.of(words), source).toArray(String[]::new)))
        .as(() -> captured.out() + captured.err())
        .isEqualTo(exitCode);
    return captured.out();
  }

  private String undo(int exitCode, String path, String moment, String option) {
    return run(exitCode, "undo", path, "--to", moment, option, SERVER.connectString());
  }

  /** Runs undo, and answers its question after running {@code meanwhile}. */
  private String undoAnswering(
      int exitCode, String path, String moment, String answer, Runnable meanwhile) {
    System.setIn(
        new ByteArrayInputStream(answer.getBytes(UTF_8)) {
          @Override
          public synchronized int read(byte[] bytes, int offset, int length) {
            meanwhile.run();
            return super.read(bytes, offset, length);
          }
        });
    return run(exitCode, "undo", path, "--to", moment, SERVER.connectString());
  }

  private void create(String... paths) {
    for (String path : paths) {
      client.create(path, path.getBytes(UTF_8), CreateMode.PERSISTENT).join().orThrow();
    }
  }

  private void set(String path, String data) {
    client.setData(path, data.getBytes(UTF_8)).join().orThrow();
  }

  private String get(String path) {
    return new String(client.getData(path).join().orThrow().data(), UTF_8);
  }

  private List<String> children(String path) {
    return client.getChildren(path).join().orThrow().names();
  }

  private String moment() {
    var mark = client.create("/mark", null, CreateMode.PERSISTENT_SEQUENTIAL).join().orThrow();
    return "0x" + Long.toHexString(mark.stat().czxid());
  }

  @Test
  void beforeLastRevertsOnlyTheLastChangeOfTheSubtree() {
    create("/last", "/last/url", "/last2");
    set("/last/url", "good");
    set("/last/url", "bad");
    client.create("/last/owner", null, CreateMode.EPHEMERAL).join().orThrow();
    set("/last/owner", "me");
    client.delete("/last/owner").join().orThrow();
    set("/last2", "elsewhere");

    undo(ExitCode.DONE, "/last", "before last", "--yes");

    assertThat(captured.err()).containsPattern("Last change: 0x.* set  /last/url .*\"bad\"");
    assertThat(get("/last/url")).isEqualTo("good");
    assertThat(get("/last2")).isEqualTo("elsewhere");
  }

  @Test
  void beforeLastCountsARecursiveDeletionAsOneChange() {
    List<String> paths = List.of("/tree", "/tree/a", "/tree/a/x", "/tree/b");
    create(paths.toArray(String[]::new));
    client.delete("/tree/a/x").join().orThrow();
    set("/tree/b", "meanwhile");
    client.delete("/tree/a").join().orThrow();

    undo(ExitCode.DONE, "/tree", "before last", "--yes");

    assertThat(captured.err()).contains("delete  /tree/a ", "ends a recursive deletion");
    assertThat(paths.stream().map(this::get))
        .containsExactly("/tree", "/tree/a", "/tree/a/x", "meanwhile");
  }

  @Test
  void beforeLastIsRefusedWithoutAChange() {
    undo(ExitCode.REFUSED, "/never", "before last", "--yes");
    assertThat(captured.err()).isEqualTo("The log has no change of /never to undo.\n");
  }

  @Test
  @Tag("full")
  void aFolderNamedDataIsSuggestedAsTheSource(@TempDir Path dir) throws IOException {
    Command history = Command.of(Jvm.conclave()).with("history", "/a").in(dir);
    assertThat(history.runMerged().expect(ExitCode.USAGE)).doesNotContain("--from data");

    Files.createDirectory(dir.resolve("data"));
    assertThat(history.runMerged().expect(ExitCode.USAGE)).contains("--from data");
  }

  @Test
  void dataAclsAndKindsAreRestoredWithoutEphemerals() {
    List<Acl> acl = List.of(new Acl(Acl.READ | Acl.ADMIN, Id.ANYONE));
    create("/a", "/a/set", "/a/acl", "/a2");
    client.create("/a/gone", null, CreateMode.PERSISTENT, acl).join().orThrow();
    client.create("/a/box", null, CreateMode.CONTAINER).join().orThrow();
    client.createWithTtl("/a/ttl", null, CreateMode.PERSISTENT_WITH_TTL, acl, 900_000).join();
    client.create("/a/oldOwner", null, CreateMode.EPHEMERAL).join().orThrow();
    String moment = moment();
    Stream.of("gone", "box", "ttl", "oldOwner").forEach(n -> client.delete("/a/" + n).join());
    Stream.of("/a/set", "/a/acl", "/a2").forEach(path -> set(path, "wrong"));
    client.setAcl("/a/acl", acl, -1).join().orThrow();
    create("/a/new", "/a/new/child");
    client.create("/a/newOwner", null, CreateMode.EPHEMERAL).join().orThrow();

    assertThat(undo(0, "/a", moment, "--dry-run")).contains("create /a/gone", "delete /a/new");
    undoAnswering(1, "/a", moment, "n\n", () -> {});
    undoAnswering(1, "/a", moment, "", () -> {});
    assertThat(get("/a/set")).isEqualTo("wrong");
    assertThat(undoAnswering(0, "/a", moment, "y\n", () -> {})).contains("8 of 8", "Not restored");

    assertThat(children("/a"))
        .containsExactlyInAnyOrder("set", "acl", "gone", "box", "ttl", "newOwner");
    assertThat(List.of(get("/a/set"), get("/a/acl"), get("/a2")))
        .containsExactly("/a/set", "/a/acl", "wrong");
    assertThat(client.getAcl("/a/gone").join().orThrow()).isEqualTo(acl);
    assertThat(client.getAcl("/a/acl").join().orThrow()).isEqualTo(Acl.OPEN);
    assertThat(undo(0, "/a", moment, "-y")).contains("Nothing to write");
    captured.reset();
    Main.execute("log", "dump", "--from", moment, SERVER.server().dataDir().toString());
    assertThat(captured.out()).contains("createContainer /a/box", "ttl=900000ms");
  }

  @Test
  void changesAfterThePlanAreNamedAndKept() {
    create("/b", "/b/set", "/b/gone", "/b/quiet");
    String moment = moment();
    set("/b/set", "wrong");
    set("/b/quiet", "wrong");
    client.delete("/b/gone").join();
    create("/b/new", "/b/parent");
    Runnable meanwhile =
        () -> {
          set("/b/set", "repaired");
          client.delete("/b/new").join();
          create("/b/new", "/b/gone", "/b/parent/child");
        };

    assertThat(undoAnswering(1, "/b", moment, "yes\n", meanwhile))
        .contains("/b/set: changed meanwhile", "/b/new: changed", "/b/gone: changed")
        .contains("/b/parent: it has", "1 of 5");
    assertThat(get("/b/set")).isEqualTo("repaired");
    assertThat(get("/b/quiet")).isEqualTo("/b/quiet");
    assertThat(children("/b")).hasSize(5);
  }

  @Test
  void aMomentInsideARecursiveDeletionIsPointedOut() {
    create("/r", "/r/a", "/r/b");
    String before = moment();
    client.delete("/r/a").join();
    client.delete("/r/b").join();
    String moment = moment();
    client.delete("/r").join();
    run(0, "undo", "/r", "--to", moment, "--dry-run", SERVER.connectString());
    assertThat(captured.err()).contains("recursive deletion");
    run(0, "undo", "/r", "--to", before, "--dry-run", SERVER.connectString());
    assertThat(captured.err()).doesNotContain("recursive deletion");
  }

  @Test
  void changesThatTheFilesLackAreNamedAndKept(@TempDir Path folder) {
    create("/c");
    String copy = folder.resolve("copy").toString();
    assertThat(Main.execute("backup", "create", SERVER.server().dataDir().toString(), copy))
        .isZero();
    set("/c", "later");
    create("/c/other");

    assertThat(
            Main.execute(
                "undo", "/c", "--to", "latest", "--from", copy, "-y", SERVER.connectString()))
        .isEqualTo(1);
    assertThat(captured.out())
        .contains("skip /c: changed", "skip /c/other: changed", "Nothing to write");
  }

  @Test
  void theFilesOfAnotherServerAreRefusedAlthoughTheyHaveNoId() {
    try (TestServer other = TestServer.start();
        ConclaveClient stranger = ConclaveClient.connect(other.connectString()).join()) {
      stranger.createWithParents("/foreign/kept", null, CreateMode.PERSISTENT).join().orThrow();
      create("/foreign");
      run(1, "undo", "/foreign", "--to", moment(), "-y", "--force", other.connectString());
      assertThat(captured.err()).contains("another ensemble");
      assertThat(stranger.exists("/foreign/kept").join()).isPresent();
    }
  }

  @Test
  void dataStaysIfItsAclCantBeRestored() {
    List<Acl> secret = List.of(new Acl(Acl.ADMIN | Acl.WRITE, Id.ANYONE));
    client.create("/s", "secret".getBytes(UTF_8), CreateMode.PERSISTENT, secret).join().orThrow();
    String moment = moment();
    set("/s", "public");
    client.setAcl("/s", List.of(new Acl(Acl.READ | Acl.WRITE, Id.ANYONE)), -1).join().orThrow();

    assertThat(undo(1, "/s", moment, "-y")).contains("skip /s: no permission to setAcl", "0 of 2");
    assertThat(get("/s")).isEqualTo("public");
    client.delete("/s").join().orThrow();
  }

  @Test
  void aRestoredQueueContinuesAfterItsLastItem() {
    create("/queue", "/queue/at-1700000000");
    List<String> items =
        IntStream.range(0, 700)
            .mapToObj(i -> client.create("/queue/i-", null, CreateMode.PERSISTENT_SEQUENTIAL))
            .toList()
            .stream()
            .map(created -> created.join().orThrow().path())
            .toList();
    items.subList(0, 698).forEach(client::delete);
    String moment = moment();
    client.deleteTree("/queue").join();

    assertThat(undo(0, "/queue", moment, "-y")).contains("4 of 4");
    assertThat(children("/queue")).hasSize(3);
    assertThat(
            client
                .create("/queue/i-", null, CreateMode.PERSISTENT_SEQUENTIAL)
                .join()
                .orThrow()
                .path())
        .isGreaterThan(items.get(699));
  }

  @Test
  void anIncompleteUndoIsCompletedByTheNextOne() {
    create("/d", "/d/x", "/d/x/1", "/d/y");
    String moment = moment();
    client.deleteTree("/d").join();
    assertThat(undo(0, "/d/x", moment, "-y")).contains("create /d\n", "3 of 3");
    assertThat(undo(0, "/d", moment, "-y")).contains("create /d/y", "1 of 1");
    assertThat(get("/d")).isEqualTo("/d");
  }

  @Test
  void unclearTargetsAreRefused() {
    undo(1, "/never", moment(), "-y");
    undo(2, "/zookeeper/quota", "latest", "-y");
    run(2, "undo", "/a", "--to", "latest", SERVER.connectString() + "/chroot");
    assertThat(undo(0, "/", "latest", "-y")).contains("Nothing to write");
  }

  @Test
  void historyShowsSessionsTransactionsAndChangedLines() {
    String lines = "a line that stays the same, and is long\n%s\nend";
    create("/h");
    client
        .transaction()
        .setData("/h", lines.formatted("one").getBytes(UTF_8), -1)
        .setData("/h", lines.formatted("two").getBytes(UTF_8), -1)
        .commit()
        .join();
    client.transaction().delete("/h", -1).check("/missing", 0).commit().join();
    try (ConclaveClient owner = ConclaveClient.connect(SERVER.connectString()).join()) {
      owner.create("/h/e", null, CreateMode.EPHEMERAL).join().orThrow();
    }
    long id = client.sessionId();

    assertThat(run(0, "history", "/h"))
        .contains("session 0x%x (server %d)  create  /h".formatted(id, id >>> 56))
        .endsWith("set  /h  from line 2\n    - one\n    + two\n");
    assertThat(run(0, "history", "-r", "/h")).endsWith("delete  /h/e  the session ended\n");
    assertThat(captured.err()).contains("audit log");
  }

  @Test
  @Tag("full")
  void tenThousandDeletedZnodesReturnWhileAClientWorksElsewhere() {
    create("/big", "/elsewhere");
    List<String> paths =
        IntStream.range(0, 10_000)
            .mapToObj(i -> "/big/" + i / 100 + (i % 100 == 0 ? "" : "/" + i))
            .toList();
    for (int from = 0; from < paths.size(); from += 500) {
      Transaction txn = client.transaction();
      paths
          .subList(from, from + 500)
          .forEach(p -> txn.create(p, p.getBytes(UTF_8), CreateMode.PERSISTENT));
      txn.commit().join();
    }
    String moment = moment();
    assertThat(Main.execute("delete", "-r", "--server", SERVER.connectString(), "/big")).isZero();
    assertThat(client.exists("/big").join()).isEmpty();
    AtomicBoolean done = new AtomicBoolean();
    CompletableFuture<Integer> worker =
        CompletableFuture.supplyAsync(() -> {
          int version = 0;
          while (!done.get()) {
            client.setData("/elsewhere", null, version++).join().orThrow();
          }
          return version;
        });
    try {
      assertThat(undo(0, "/big", moment, "-y")).contains("10001 of 10001");
      assertThat(run(0, "history", "-r", "/big").lines()).hasSize(30_003);
    } finally {
      done.set(true);
    }

    assertThat(worker.join()).isPositive();
    assertThat(client.exists("/elsewhere").join().orElseThrow().version()).isEqualTo(worker.join());
    var reads = paths.stream().map(client::getData).toList();
    assertThat(reads.stream().map(read -> new String(read.join().orThrow().data(), UTF_8)).toList())
        .isEqualTo(paths);
  }
}
