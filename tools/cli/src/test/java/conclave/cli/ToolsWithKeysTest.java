package conclave.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.cli.common.ExitCode;
import conclave.harness.Command;
import conclave.harness.Jvm;
import conclave.history.Archive;
import conclave.history.DataDirectory;
import conclave.keyspace.Keyspace;
import conclave.keyspace.Limits;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.state.Caller;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.Storage;
import conclave.storage.snapshot.KeyFiles;
import conclave.storage.snapshot.Snapshots;
import conclave.testkit.TestServer;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The tools on a server with znodes and keys of the etcd API. Odd transactions create a znode, and
 * even ones a key; there are snapshots at 2, 4, 6 and 8.
 */
@Timeout(300)
class ToolsWithKeysTest {
  private static final Caller CALLER = new Caller(0, 0, List.of(Id.ANYONE));

  @RegisterExtension final Captured captured = new Captured();
  @TempDir Path data;
  @TempDir Path backups;

  private Storage open() {
    return Storage.open(StorageOptions.in(data), new RealDisk());
  }

  @BeforeEach
  void write() throws IOException {
    try (Storage storage = open()) {
      StateMachine state = storage.recover(StateConfig.DEFAULT, Notices.NONE).state();
      Snapshots snapshots = storage.snapshots();
      for (long zxid = 1; zxid <= 10; zxid++) {
        LoggedTxn txn = zxid % 2 == 1 ? create(state, zxid) : put(state, zxid);
        storage.log().append(txn);
        state.apply(txn, EventSink.NONE);
        if (zxid % 2 == 0 && zxid < 10) {
          storage.log().roll();
          snapshots.write(state.beginSnapshot(), new ReentrantLock());
        }
      }
      Files.move(snapshots.writeBackup(file("snapshot.8"), file("keys.8")), backup());
    }
  }

  private static LoggedTxn create(StateMachine state, long zxid) {
    Request create = new Request.Create(OpCode.CREATE, "/n" + zxid, new byte[0], Acl.OPEN, 0, 0);
    return state.prepare(create, CALLER, zxid, zxid);
  }

  private static LoggedTxn put(StateMachine state, long zxid) {
    byte[] key = ("k" + zxid).getBytes(UTF_8);
    return state
        .keys()
        .prepare(
            conclave.keyspace.Request.Put.of(key, key), state.keys().limits(), CALLER, zxid, zxid)
        .txn();
  }

  private Path file(String name) {
    return data.resolve("version-2").resolve(name);
  }

  private Path backup() {
    return backups.resolve("tree.snapshot");
  }

  private String run(int exitCode, Object... arguments) {
    captured.reset();
    assertThat(Main.execute(Stream.of(arguments).map(Object::toString).toArray(String[]::new)))
        .as(captured::err)
        .isEqualTo(exitCode);
    return captured.out();
  }

  private void assertStartsWith(int znodesAndKeys) {
    try (Storage storage = open()) {
      StateMachine state = storage.recover(StateConfig.DEFAULT, Notices.NONE).state();
      assertThat(state.keys().keyspace().keyCount()).isEqualTo(znodesAndKeys);
      assertThat(state.stat("/n" + (2 * znodesAndKeys - 1))).isNotNull();
      assertThat(state.stat("/n" + (2 * znodesAndKeys + 1))).isNull();
    }
  }

  @Test
  void verifyCountsTheKeysOfABackup() {
    assertThat(run(0, "snapshot", "verify", backup())).contains("0 sessions, 4 keys, intact");
  }

  @Test
  void verifyRefusesABackupWithoutItsKeysUnderAnyName() throws IOException {
    for (String name : List.of("old.snapshot", "snapshot.8")) {
      Path copy = Files.copy(file("snapshot.8"), backups.resolve(name));
      assertThat(run(ExitCode.REFUSED, "snapshot", "verify", copy)).isEmpty();
      assertThat(captured.err()).contains("doesn't contain the keys", "keys=false");
    }
  }

  /** The rest has valid checksums, and looks like a snapshot of ZooKeeper 3.8. */
  @Test
  void verifyRefusesABackupWithoutItsLastZxid() throws IOException {
    byte[] bytes = Files.readAllBytes(backup());
    Files.write(backup(), Arrays.copyOf(bytes, bytes.length - 21));
    run(ExitCode.REFUSED, "snapshot", "verify", backup());
    assertThat(captured.err()).contains("last zxid");
  }

  @Test
  void verifyAcceptsSnapshotsBesideTheirKeyFiles() {
    assertThat(run(0, "snapshot", "verify", data).lines()).hasSize(9);
    assertThat(captured.err()).isEmpty();
    run(0, "snapshot", "verify", file("snapshot.8"));
    assertThat(captured.err()).contains("/commands/restore refuses it");
  }

  @ParameterizedTest
  @CsvSource({"snapshot, snapshot.0, snapshot.2 keys.2, keys.8", "log, log.1, log.3, log.9"})
  void verifyContinuesAfterAPurge(String command, String first, String purged, String last)
      throws IOException {
    byte[] damaged = Files.readAllBytes(file(first));
    damaged[40] ^= 1;
    Files.write(file(first), damaged);
    System.setErr(
        new PrintStream(System.err, true, UTF_8) {
          @Override
          public void println(String warning) {
            Stream.of(purged.split(" ")).forEach(name -> file(name).toFile().delete());
            super.println(warning);
          }
        });

    assertThat(run(ExitCode.REFUSED, command, "verify", data)).contains(last);
    assertThat(captured.err().lines().filter(line -> line.contains(data.toString())))
        .allMatch(line -> line.contains(first) || line.contains("purged"));
  }

  @Test
  void aReplayThatAPurgeOvertakesContinuesWithALaterSnapshot() throws Exception {
    Path later = Files.move(file("snapshot.8"), backups.resolve("later"));
    List<Long> zxids = new ArrayList<>();

    DataDirectory.open(data, data)
        .replay(
            new Archive.Listener() {
              @Override
              public void beginsAfter(long zxid) {}

              @Override
              public void apply(LoggedTxn txn, StateMachine state) {
                state.apply(txn, EventSink.NONE);
                zxids.add(txn.zxid());
                later.toFile().renameTo(file("snapshot.8").toFile());
                Stream.of(file("").toFile().listFiles((in, name) -> name.matches(".*\\.[0-7]")))
                    .forEach(File::delete);
              }
            });

    assertThat(zxids).containsExactly(1L, 2L, 9L, 10L);
  }

  @Test
  @Tag("full")
  void keysBeyondTheHeapAreVerifiedByTheirChecksums() throws Exception {
    Keyspace keys = Keyspace.EMPTY;
    for (int i = 0; i < 100_000; i++) {
      byte[] key = ("k" + i).getBytes(UTF_8);
      keys = keys.evaluate(conclave.keyspace.Request.Put.of(key, key), Limits.DEFAULT, 0).next();
    }
    Path file = backups.resolve("keys.1");
    KeyFiles.write(new RealDisk(), file, keys, 1);

    String output =
        Command.of(Jvm.conclave("-Xmx24m"), "snapshot", "verify", file).runMerged().out();

    assertThat(output).contains("too large to load", "intact");
  }

  @Test
  void otherSnapshotCommandsReadABackup() {
    assertThat(run(0, "snapshot", "dump", backup())).contains("/n7");
    assertThat(run(0, "snapshot", "summary", backup())).contains("/n7");
    assertThat(run(0, "snapshot", "compare", backup(), file("snapshot.8"))).contains("equal");
    assertThat(run(ExitCode.REFUSED, "snapshot", "compare", backup(), file("snapshot.6")))
        .contains("/n7", "/zookeeper/keys");
  }

  @Test
  void purgeKeepsWhatZnodesAndKeysNeed() {
    assertThat(run(0, "purge", data, "-n", 3)).contains("keys.2", "log.3").doesNotContain("keys.4");
    assertStartsWith(5);
  }

  @Test
  void logCommandsShowChangesOfKeys() {
    run(0, "log", "verify", data);
    assertThat(run(0, "log", "dump", data)).contains("/n1", "revision=2 put \"k2\"");
    assertThat(run(0, "log", "dump", "--json", data)).contains("\"keys\":\"revision=6 put");
  }

  @Test
  void choppedLogTakesZnodesAndKeysBackTogether() throws IOException {
    Path chopped = backups.resolve("chopped");
    run(0, "log", "chop", "--zxid", "6", "--out", chopped, file("log.5"));
    Files.move(chopped, file("log.5"), StandardCopyOption.REPLACE_EXISTING);
    for (String name : List.of("conclave.synced", "log.7", "log.9", "snapshot.8", "keys.8")) {
      Files.delete(file(name));
    }
    assertStartsWith(3);
  }

  @Test
  void exportOfTheWholeTreeSucceedsAndSaysThatItHasNoKeys() throws IOException {
    try (TestServer server = TestServer.start()) {
      server.stop();
      Path directory = server.dataDir().resolve("version-2");
      for (String name : List.of("snapshot.8", "keys.8")) {
        Files.copy(file(name), directory.resolve(name));
      }
      server.restart();
      assertThat(run(0, "shell", "-e", "export /", server.connectString()))
          .contains("/n7")
          .doesNotContain("/zookeeper");
      assertThat(captured.err()).contains("keys of etcd's clients");
    }
  }
}
