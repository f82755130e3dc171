package conclave.compat;

import static conclave.compat.Requests.create;
import static conclave.compat.Requests.exists;
import static conclave.compat.Requests.setData;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A restarted server is synchronised by the leader, for all combinations of implementations. The
 * learner is server 1 and the leader the last voter, unless a test says otherwise.
 */
final class LearnerSyncTest extends EnsembleTests {
  private static final byte[] NONE = {};
  private static final String DIFF = "DIFF";
  private static final String SNAP = "SNAP";
  private static final String TRUNC = "TRUNC";

  static List<Mix> mixes() {
    return Mix.selected("CAA", "AAC");
  }

  /** More combinations, with observers, which are synchronised, too. */
  static List<Mix> moreMixes() {
    return Mix.selected("AAA+A", "ACA+C", "CAC+A", "CCC+C");
  }

  /** A leader that doesn't read its log has only the last 500 transactions in memory. */
  private static ServerSpec snapshotSpec() {
    return Ensemble.spec().property("zookeeper.snapshotSizeFactor", "-1");
  }

  @ParameterizedTest
  @MethodSource("mixes")
  void fewMissingTransactionsAreSentAsADiffAndManyAsASnapshot(Mix mix) throws IOException {
    Ensemble ensemble = start(mix, snapshotSpec());
    fewMissing(ensemble, 1);
    manyMissing(ensemble, 1);
  }

  @ParameterizedTest
  @MethodSource("moreMixes")
  @Tag("slow")
  void fewMissingTransactionsAreSentAsADiffToObserversToo(Mix mix) throws IOException {
    fewMissing(start(mix), 1);
    fewMissing(start(mix), mix.size());
  }

  static List<Mix> mixesWithZooKeeperFollower() {
    return Mix.selected("AAC");
  }

  /** A snapshot would leave a gap in its log, which ZooKeeper sends to its own learners. */
  @ParameterizedTest
  @MethodSource("mixesWithZooKeeperFollower")
  void aZooKeeperFollowerGetsTheLogAlthoughASnapshotIsSmaller(Mix mix) throws IOException {
    Ensemble ensemble = start(mix);
    write(ensemble, "before", 1);
    ensemble.server(1).kill();
    write(ensemble, "missed", 150);
    SyncMessages messages = new SyncMessages(ensemble, 1);
    ensemble.restoreAll();
    messages.atOnce(DIFF);
    EqualServers.check(ensemble);
  }

  private void fewMissing(Ensemble ensemble, int learner) throws IOException {
    write(ensemble, "before", 20);
    ensemble.server(learner).kill();
    write(ensemble, "missed", 20);
    SyncMessages messages = new SyncMessages(ensemble, learner);
    ensemble.restoreAll();
    messages.atOnce(DIFF);
    write(ensemble, "after", 20);
    EqualServers.check(ensemble);
    restartsWithTheSame(ensemble, learner);
  }

  @ParameterizedTest
  @MethodSource("moreMixes")
  @Tag("slow")
  void manyMissingTransactionsAreSentAsASnapshotToObserversToo(Mix mix) throws IOException {
    manyMissing(start(mix, snapshotSpec()), 1);
    manyMissing(start(mix, snapshotSpec()), mix.size());
  }

  private void manyMissing(Ensemble ensemble, int learner) throws IOException {
    write(ensemble, "before", 20);
    // Includes an ephemeral's session, and one that ends while the learner is stopped.
    int leader = ensemble.leader();
    try (Wire stays = Wire.session(ensemble.server(leader));
        Wire ends = Wire.session(ensemble.server(leader))) {
      stays.ok(create("/stays", NONE, 1));
      ends.ok(create("/ends", NONE, 1));
      ensemble.server(learner).kill();
      write(ensemble, "missed", 150);
      ends.endSession();
      SyncMessages messages = new SyncMessages(ensemble, learner);
      ensemble.restoreAll();
      messages.atOnce(SNAP);
      try (Wire moved = Wire.open(ensemble.server(learner))) {
        Session session = moved.shake(Handshake.resume(stays.session()));
        assertThat(session.id()).isEqualTo(stays.session().id());
        moved.ok(exists("/stays", false));
        assertThat(moved.call(exists("/ends", false)).err()).isEqualTo(-101);
      }
      write(ensemble, "after", 20);
      EqualServers.check(ensemble);
      restartsWithTheSame(ensemble, learner);
    }
  }

  /** A server that has only its myid, as after its disk was replaced. */
  @ParameterizedTest
  @MethodSource("moreMixes")
  @Tag("slow")
  void emptyServerIsSynchronised(Mix mix) throws IOException {
    Ensemble ensemble = start(mix);
    write(ensemble, "before", 100);
    ensemble.server(1).kill();
    write(ensemble, "missed", 20);
    deleteTree(ensemble.dataDirectory(1).resolve("version-2"));
    ensemble.restoreAll();
    write(ensemble, "after", 20);
    EqualServers.check(ensemble);
    restartsWithTheSame(ensemble, 1);
  }

  /**
   * The learner is server 3, the old leader; the new leader is server 2. A leader dies with
   * transactions in its log that no other server has. After its restart, they must be truncated.
   */
  @ParameterizedTest
  @MethodSource("mixesOfDeposed")
  void uncommittedTransactionsOfADeadLeaderAreTruncated(Mix mix) throws IOException {
    cutBack(mix, false);
  }

  @ParameterizedTest
  @MethodSource("moreMixesOfDeposed")
  @Tag("slow")
  void uncommittedTransactionsOfADeadLeaderAreTruncatedByEveryKindOfLeader(Mix mix)
      throws IOException {
    cutBack(mix, false);
  }

  /** ZooKeeper's leaders don't truncate across an epoch with transactions; they send a snapshot. */
  @ParameterizedTest
  @MethodSource({"mixesOfDeposed", "moreMixesOfDeposed"})
  @Tag("slow")
  void uncommittedTransactionsDisappearAfterLaterEpochs(Mix mix) throws IOException {
    cutBack(mix, true);
  }

  static List<Mix> mixesOfDeposed() {
    return Mix.selected("AAC", "ACA");
  }

  static List<Mix> moreMixesOfDeposed() {
    return Mix.selected("AAA", "CAC", "CCA", "CCC", "ACC+A");
  }

  private void cutBack(Mix mix, boolean othersGoOn) throws IOException {
    // The leader must notice late that it has lost its followers.
    Ensemble ensemble = start(mix, Ensemble.spec().with("syncLimit", "100"));
    write(ensemble, "before", 20);
    String extra = writeOnlyToTheLeader(ensemble);
    ensemble.server(3).kill();
    ensemble.server(1).launch();
    ensemble.server(2).launch();
    ensemble.awaitServing();
    assertThat(ensemble.leader()).isEqualTo(2);
    if (othersGoOn) {
      write(ensemble, "without3", 20);
    }
    SyncMessages messages = new SyncMessages(ensemble, 3);
    ensemble.restoreAll();
    // The epoch of a Conclave leader always has a transaction, its term.
    if (ensemble.server(2).target().isApache()) {
      messages.atOnce(othersGoOn ? SNAP : TRUNC);
    }
    for (int sid : ensemble.ids()) {
      assertThat(isThere(ensemble, sid, extra)).as("%s on %d", extra, sid).isFalse();
    }
    write(ensemble, "after", 20);
    EqualServers.check(ensemble);
    restartsWithTheSame(ensemble, 3);
  }

  /** Writes a znode that is only in the log of server 3, the leader. Returns its path. */
  private static String writeOnlyToTheLeader(Ensemble ensemble) throws IOException {
    String extra = "/extra/x99";
    try (Wire wire = Wire.session(ensemble.server(3))) {
      ensemble.server(1).pause();
      // The next leader must have everything else; otherwise this transaction would survive.
      wire.ok(create("/extra"));
      ensemble.server(2).pause();
      for (int i = 0; i < 100; i++) {
        wire.send(create("/extra/x" + i, NONE, 0));
      }
      Ensemble.await("the leader's log has it", () -> ensemble.hasOnDisk(3, extra));
    }
    // The followers are paused, and are killed before they have read the leader's packets.
    ensemble.server(1).kill();
    ensemble.server(2).kill();
    assertThat(ensemble.hasOnDisk(1, extra)).isFalse();
    assertThat(ensemble.hasOnDisk(2, extra)).isFalse();
    return extra;
  }

  private static boolean isThere(Ensemble ensemble, int sid, String path) throws IOException {
    try (Wire wire = ensemble.superUser(sid)) {
      boolean there = wire.call(exists(path, false)).err() == 0;
      wire.endSession();
      return there;
    }
  }

  /** The learner has the same data after a crash, so it is on its own disk. */
  private static void restartsWithTheSame(Ensemble ensemble, int learner) throws IOException {
    ensemble.server(learner).kill();
    ensemble.restoreAll();
    EqualServers.check(ensemble);
  }

  private static void write(Ensemble ensemble, String name, int count) throws IOException {
    for (int sid : ensemble.ids()) {
      if (ensemble.server(sid).running()) {
        try (Wire wire = ensemble.superUser(sid)) {
          String base =
              wire.ok(create("/" + name + sid + "-", name.getBytes(UTF_8), 2)).read().string();
          for (int i = 0; i < count; i++) {
            wire.send(create(base + "/n", NONE, 2));
            wire.send(setData(base, Integer.toString(i).getBytes(UTF_8), -1));
          }
          for (int i = 0; i < 2 * count; i++) {
            assertThat(wire.reply().err()).isZero();
          }
          wire.endSession();
        }
      }
    }
  }

  private static void deleteTree(Path directory) {
    try {
      Directories.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Checks in the logs how the learner was synchronised, so that each test covers the intended
   * case.
   */
  private static final class SyncMessages {
    /** The leader's messages. A leader logs a truncation only at DEBUG level. */
    private static final Map<String, String> BY_LEADER =
        Map.of(DIFF, "Sending DIFF zxid", SNAP, "Sending snapshot last zxid");

    private static final Map<String, String> BY_LEARNER =
        Map.of(
            DIFF,
            "Getting a diff from the leader",
            SNAP,
            "Getting a snapshot from leader",
            TRUNC,
            "Truncating log to get in sync with the leader");

    private final ServerProcess leader;
    private final ServerProcess learner;
    private final int leaderLog;
    private final int learnerLog;

    SyncMessages(Ensemble ensemble, int learner) {
      this.leader = ensemble.server(ensemble.leader());
      this.learner = ensemble.server(learner);
      this.leaderLog = leader.log().length();
      this.learnerLog = this.learner.log().length();
    }

    void atOnce(String how) {
      if (leader.target().isApache() && BY_LEADER.containsKey(how)) {
        assertThat(leader.log().substring(leaderLog)).contains(BY_LEADER.get(how));
      }
      if (learner.target().isApache()) {
        assertThat(learner.log().substring(learnerLog)).contains(BY_LEARNER.get(how));
      } else if (how.equals(TRUNC)) {
        assertThat(learner.log().substring(learnerLog)).contains("truncating the log to 0x");
      }
    }
  }
}
