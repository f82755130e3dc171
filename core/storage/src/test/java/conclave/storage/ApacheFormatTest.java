package conclave.storage;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Acl;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.state.Caller;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.storage.Workload.Picture;
import conclave.storage.marks.EpochFiles;
import conclave.storage.recovery.Storage;
import conclave.storage.replay.Recovered;
import conclave.storage.snapshot.SnapshotIntake;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.apache.zookeeper.server.PurgeTxnLog;
import org.apache.zookeeper.server.SnapshotFormatter;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.TxnLogToolkit;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Conclave and ZooKeeper read each other's files and recover the same state. */
class ApacheFormatTest {
  private static final String EXTENDED_TYPES = "zookeeper.extendedTypesEnabled";

  @TempDir Path dir;

  @BeforeAll
  static void likeOurConfiguration() {
    System.setProperty(EXTENDED_TYPES, "true");
    FileTxnLog.setPreallocSize(1 << 20);
  }

  @AfterAll
  static void likeBefore() {
    System.clearProperty(EXTENDED_TYPES);
    FileTxnLog.setPreallocSize(64 << 20);
  }

  /** Settings for snapshots. Except for the compression, both servers need the same. */
  record Settings(Compression compression, boolean digest, boolean lastZxid) {
    static final Settings DEFAULT = new Settings(Compression.NONE, true, true);

    StateConfig state() {
      return withDigest(Workload.CONFIG, digest);
    }
  }

  static Stream<Settings> allSettings() {
    return Stream.of(Compression.values())
        .flatMap(packed ->
            Stream.of(
                new Settings(packed, true, true),
                new Settings(packed, true, false),
                new Settings(packed, false, true),
                new Settings(packed, false, false)));
  }

  private Settings settings = Settings.DEFAULT;

  private void use(Settings chosen) {
    settings = chosen;
    Apache.compression(chosen.compression);
    ZooKeeperServer.setDigestEnabled(chosen.digest);
    ZooKeeperServer.setSerializeLastProcessedZxidEnabled(chosen.lastZxid);
  }

  @AfterEach
  void byDefault() {
    use(Settings.DEFAULT);
  }

  private StorageOptions options() {
    return new StorageOptions(
        dir.resolve("data"),
        dir.resolve("log"),
        true,
        true,
        false,
        true,
        1 << 20,
        1 << 20,
        settings.compression,
        settings.digest,
        settings.lastZxid);
  }

  private Apache apache() throws IOException {
    return new Apache(dir.resolve("data"), dir.resolve("log"));
  }

  /** Writes transactions and snapshots with Conclave. */
  private Picture writeWithConclave(Workload workload, int txns, Set<OpCode> types)
      throws IOException {
    try (Storage storage = Storage.open(options(), new RealDisk())) {
      Recovered recovered = storage.recover(settings.state(), Notices.NONE);
      assertThat(recovered.state().digestMismatches()).isZero();
      StateMachine state = recovered.state();
      for (int i = 1; i <= txns; i++) {
        LoggedTxn txn = workload.next(state, state.lastAppliedZxid() + 1);
        types.add(txn.txn().type());
        storage.log().append(txn);
        state.apply(txn, EventSink.NONE);
        if (i % 100 == 50) {
          storage.log().roll();
          storage.snapshots().write(state.beginSnapshot(), new ReentrantLock());
        }
      }
      return Picture.of(state);
    }
  }

  /**
   * Writes transactions and snapshots with ZooKeeper's classes; Conclave's state machine only
   * prepares the transactions.
   */
  private Picture writeWithZooKeeper(Workload workload, int txns, StateMachine maker)
      throws IOException {
    try (Apache apache = apache()) {
      assertThat(apache.tree.lastProcessedZxid).isEqualTo(maker.lastAppliedZxid());
      for (int i = 1; i <= txns; i++) {
        LoggedTxn txn = workload.next(maker, maker.lastAppliedZxid() + 1);
        maker.apply(txn, EventSink.NONE);
        apache.append(txn);
        apache.apply(txn);
        if (i % 100 == 50) {
          apache.commit();
          apache.roll();
          apache.snapshot();
        }
      }
      apache.commit();
      return apache.picture();
    }
  }

  @ParameterizedTest
  @MethodSource("allSettings")
  @Tag("full")
  void zooKeeperLoadsConclavesFiles(Settings chosen) throws IOException {
    use(chosen);
    Set<OpCode> types = EnumSet.noneOf(OpCode.class);
    Picture ours = writeWithConclave(new Workload(7), 640, types);
    assertThat(types)
        .contains(
            OpCode.CREATE,
            OpCode.CREATE2,
            OpCode.CREATE_CONTAINER,
            OpCode.CREATE_TTL,
            OpCode.DELETE,
            OpCode.SET_DATA,
            OpCode.SET_ACL,
            OpCode.MULTI,
            OpCode.CREATE_SESSION,
            OpCode.CLOSE_SESSION,
            OpCode.ERROR);
    try (Apache apache = apache()) {
      assertThat(apache.replayed).isEqualTo(90);
      assertThat(apache.tree.lastProcessedZxid).isEqualTo(640);
      assertThat(apache.picture()).isEqualTo(ours);
    }
    // Recovers the same state from the log alone.
    for (String name : new RealDisk().list(dir.resolve("data/version-2"))) {
      if (name.startsWith("snapshot.")
          && !name.equals("snapshot.0" + chosen.compression.suffix())) {
        Files.delete(dir.resolve("data/version-2").resolve(name));
      }
    }
    try (Apache apache = apache()) {
      assertThat(apache.replayed).isEqualTo(640);
      assertThat(apache.picture()).isEqualTo(ours);
    }
  }

  @ParameterizedTest
  @MethodSource("allSettings")
  void conclaveLoadsZooKeepersFiles(Settings chosen) throws IOException {
    use(chosen);
    StateMachine maker = new StateMachine(chosen.state());
    Picture theirs = writeWithZooKeeper(new Workload(8), 640, maker);
    assertThat(Picture.of(maker)).isEqualTo(theirs);
    try (Storage storage = Storage.open(options(), new RealDisk())) {
      Recovered recovered = storage.recover(chosen.state(), Notices.NONE);
      assertThat(recovered.lastZxid()).isEqualTo(640);
      assertThat(recovered.replayed()).isEqualTo(90);
      assertThat(recovered.warnings()).isEmpty();
      assertThat(recovered.state().digestMismatches()).isZero();
      assertThat(Picture.of(recovered.state())).isEqualTo(theirs);
    }
  }

  /**
   * ZooKeeper calls watchers in the middle of a transaction. A snapshot from there is what its
   * snapshot thread writes when the thread that applies transactions is interrupted.
   */
  private Picture snapshotInTheMiddleOfATransaction(boolean isLogged) throws IOException {
    StateMachine maker = new StateMachine(Workload.CONFIG);
    try (Apache apache = apache()) {
      for (String path : List.of("/first", "/second")) {
        if (path.equals("/second")) {
          apache.snapshotWhenCreated(path);
        }
        Request create = new Request.Create(OpCode.CREATE, path, new byte[0], Acl.OPEN, 0, 0);
        long zxid = maker.lastAppliedZxid() + 1;
        LoggedTxn txn = maker.prepare(create, new Caller(0, 1, List.of()), zxid, 1000);
        maker.apply(txn, EventSink.NONE);
        if (isLogged || zxid == 1) {
          apache.append(txn);
          apache.commit();
        }
        apache.apply(txn);
      }
      return apache.picture();
    }
  }

  @Test
  void snapshotWithAPartOfTheNextTransactionIsNoDigestMismatch() throws IOException {
    Picture theirs = snapshotInTheMiddleOfATransaction(true);
    assertThat(theirs.nodes()).containsKey("/second");
    try (Storage storage = Storage.open(options(), new RealDisk())) {
      Recovered recovered = storage.recover(Workload.CONFIG, Notices.NONE);
      assertThat(recovered.replayed()).isEqualTo(1);
      assertThat(recovered.state().digestMismatches()).isZero();
      assertThat(Picture.of(recovered.state())).isEqualTo(theirs);
    }
  }

  @Test
  void snapshotThatNoTransactionCompletesIsADigestMismatch() throws IOException {
    snapshotInTheMiddleOfATransaction(false);
    try (Storage storage = Storage.open(options(), new RealDisk())) {
      assertThat(storage.recover(Workload.CONFIG, Notices.NONE).state().digestMismatches()).isOne();
    }
  }

  @Test
  void backupThatZooKeeperTookUnderLoadCanBeRestored() throws IOException {
    snapshotInTheMiddleOfATransaction(true);
    byte[] backup = Files.readAllBytes(dir.resolve("data/version-2/snapshot.1"));
    try (Storage storage = Storage.open(options(), new RealDisk())) {
      storage.recover(Workload.CONFIG, Notices.NONE);
      try (SnapshotIntake intake = storage.intake()) {
        intake.write(ByteBuffer.wrap(backup));
        StateMachine restored = intake.load(Workload.CONFIG, Notices.NONE, Long.MAX_VALUE);
        assertThat(restored.differsFromSnapshotDigest()).isTrue();
        assertThat(restored.stat("/first")).isNotNull();
      }
    }
  }

  @Test
  void bothServersCanAlternateOnTheSameDirectories() throws IOException {
    Workload workload = new Workload(9);
    Picture before = new Picture(java.util.Map.of(), java.util.Map.of(), 0);
    StateMachine maker = new StateMachine(Workload.CONFIG);
    for (int turn = 0; turn < 6; turn++) {
      if (turn % 2 == 0) {
        before = writeWithConclave(workload, 130, EnumSet.noneOf(OpCode.class));
      } else {
        before = writeWithZooKeeper(workload, 130, maker);
      }
      try (Storage storage = Storage.open(options(), new RealDisk())) {
        maker = storage.recover(Workload.CONFIG, Notices.NONE).state();
        assertThat(Picture.of(maker)).isEqualTo(before);
      }
    }
    assertThat(maker.lastAppliedZxid()).isEqualTo(6 * 130);
  }

  /** A fuzzy snapshot contains changes of later transactions. */
  @Test
  void conclaveLoadsZooKeepersFuzzySnapshots() throws IOException {
    for (int seed = 0; seed < 8; seed++) {
      dir = Files.createTempDirectory(dir, "fuzzy");
      StateMachine maker = new StateMachine(Workload.CONFIG);
      Workload workload = new Workload(seed);
      int lag = 1 + new Random(seed).nextInt(60);
      try (Apache apache = apache()) {
        for (long zxid = 1; zxid <= 300; zxid++) {
          LoggedTxn txn = workload.next(maker, zxid);
          maker.apply(txn, EventSink.NONE);
          apache.append(txn);
          apache.apply(txn);
          if (zxid == 200) {
            apache.fuzzySnapshot(zxid - lag);
          }
        }
        apache.commit();
      }
      try (Storage storage = Storage.open(options(), new RealDisk())) {
        Recovered recovered = storage.recover(Workload.CONFIG, Notices.NONE);
        assertThat(recovered.snapshotZxid()).isEqualTo(200 - lag);
        assertThat(recovered.lastZxid()).isEqualTo(300);
        Picture restored = Picture.of(recovered.state());
        assertThat(restored.sessions()).isEqualTo(Picture.of(maker).sessions());
        assertThat(restored.nodes().keySet()).isEqualTo(Picture.of(maker).nodes().keySet());
      }
    }
  }

  @Test
  void zooKeepersToolsReadAndPurgeConclavesFiles() throws Exception {
    Picture ours = writeWithConclave(new Workload(10), 640, EnumSet.noneOf(OpCode.class));
    int lines = 0;
    try (Stream<Path> logs = Files.list(dir.resolve("log/version-2"))) {
      for (Path log : logs.filter(p -> p.getFileName().toString().startsWith("log.")).toList()) {
        try (TxnLogToolkit toolkit = new TxnLogToolkit(false, true, log.toString(), false)) {
          String text = print(() -> toolkit.dump(new Scanner("")));
          assertThat(text).doesNotContain("CRC ERROR");
          lines += (int) text.lines().filter(line -> line.contains("zxid 0x")).count();
        }
      }
    }
    assertThat(lines).isEqualTo(640);
    String snapshot = dir.resolve("data/version-2/snapshot." + Long.toHexString(550)).toString();
    assertThat(print(() -> new SnapshotFormatter().run(snapshot, true, false)))
        .contains("/zookeeper/quota")
        .contains("Last zxid: 0x226");
    print(() -> PurgeTxnLog.purge(dir.resolve("log").toFile(), dir.resolve("data").toFile(), 3));
    try (Storage storage = Storage.open(options(), new RealDisk())) {
      assertThat(Picture.of(storage.recover(Workload.CONFIG, Notices.NONE).state()))
          .isEqualTo(ours);
    }
  }

  @Test
  void epochFilesAreReadableByBothServers() throws IOException {
    try (Storage storage = Storage.open(options(), new RealDisk())) {
      storage.recoverMember(Workload.CONFIG, Notices.NONE);
      storage.epochs().writeAccepted(12);
      storage.epochs().writeCurrent(11);
    }
    assertThat(peer().getAcceptedEpoch()).isEqualTo(12);
    assertThat(peer().getCurrentEpoch()).isEqualTo(11);
    peer().setAcceptedEpoch(14);
    peer().setCurrentEpoch(13);
    try (Storage storage = Storage.open(options(), new RealDisk())) {
      assertThat(storage.epochs().load(0)).isEqualTo(new EpochFiles.Epochs(14, 13));
    }
  }

  private QuorumPeer peer() throws IOException {
    QuorumPeer peer = new QuorumPeer();
    peer.setTxnFactory(
        new FileTxnSnapLog(dir.resolve("log").toFile(), dir.resolve("data").toFile()));
    return peer;
  }

  private interface Action {
    void run() throws Exception;
  }

  /** The output of a command-line tool. */
  private static String print(Action action) throws Exception {
    PrintStream before = System.out;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    System.setOut(new PrintStream(bytes, true, StandardCharsets.UTF_8));
    try {
      action.run();
    } finally {
      System.setOut(before);
    }
    return bytes.toString(StandardCharsets.UTF_8);
  }

  private static StateConfig withDigest(StateConfig base, boolean value) {
    return new StateConfig(
        base.extendedTypesEnabled(),
        base.enforceQuota(),
        base.skipAcl(),
        base.closeSessionPaths(),
        value,
        base.reconfigEnabled(),
        base.localSessionsEnabled(),
        base.authSchemes(),
        base.limits(),
        base.protection());
  }
}
