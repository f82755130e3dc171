package conclave.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.LoggedTxn;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateMachine;
import conclave.storage.Apache;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Intact directories of ZooKeeper's servers that look damaged. Each server starts with all data.
 */
class ForeignDirectoriesTest {
  private static final long EPOCH = 5L << 32;

  @TempDir Path dir;

  @BeforeAll
  static void writeSmallFiles() {
    System.setProperty("zookeeper.extendedTypesEnabled", "true");
    FileTxnLog.setPreallocSize(1 << 20);
  }

  @AfterAll
  static void restoreSettings() {
    System.clearProperty("zookeeper.extendedTypesEnabled");
    FileTxnLog.setPreallocSize(64 << 20);
  }

  private StorageOptions options() {
    return StorageOptions.in(dir.resolve("data"))
        .withDirectories(dir.resolve("data"), dir.resolve("log"));
  }

  private Member recover() {
    try (Storage storage = Storage.open(options(), new RealDisk())) {
      return storage.recoverMember(Workload.CONFIG, Notices.NONE);
    }
  }

  /**
   * A ZooKeeper follower that lost its leader and later received a snapshot. The process continues
   * the same log file, which then has a gap.
   */
  private StateMachine followerThatReceivedASnapshot() throws IOException {
    StateMachine maker = new StateMachine(Workload.CONFIG);
    try (Apache apache = new Apache(dir.resolve("data"), dir.resolve("log"))) {
      for (int i = 1; i <= 110; i++) {
        LoggedTxn txn = Workload.create(maker, EPOCH + i, 10);
        maker.apply(txn, EventSink.NONE);
        if (i <= 50 || i > 100) {
          apache.append(txn);
        }
        apache.apply(txn);
        if (i == 100) {
          apache.snapshot();
        }
      }
      apache.commit();
    }
    Files.writeString(dir.resolve("data/version-2/acceptedEpoch"), "5");
    Files.writeString(dir.resolve("data/version-2/currentEpoch"), "5");
    return maker;
  }

  @Test
  void zooKeeperStartsIfASnapshotCoversAGapInTheLog() throws IOException {
    followerThatReceivedASnapshot();
    try (Apache again = new Apache(dir.resolve("data"), dir.resolve("log"))) {
      assertThat(again.tree.lastProcessedZxid).isEqualTo(EPOCH + 110);
      assertThat(again.tree.getNode("/n" + (EPOCH + 75))).isNotNull();
    }
  }

  @Test
  void conclaveStartsIfASnapshotCoversAGapInTheLog() throws IOException {
    followerThatReceivedASnapshot();
    Member member = recover();
    assertThat(member.standing()).isEqualTo(Member.Standing.WHOLE);
    assertThat(member.recovered().lastZxid()).isEqualTo(EPOCH + 110);
    // The first start has written a snapshot after the gap.
    member = recover();
    assertThat(member.recovered().snapshotZxid()).isEqualTo(EPOCH + 110);
    assertThat(member.recovered().state().digestMismatches()).isZero();
  }

  /** ZooKeeper refuses to start and names the setting that permits it. */
  @Test
  void logsWithoutASnapshotAreReplayedFromTheFirstTransaction() throws IOException {
    StateMachine maker = new StateMachine(Workload.CONFIG);
    try (Apache apache = new Apache(dir.resolve("data"), dir.resolve("log"))) {
      for (int i = 1; i <= 50; i++) {
        LoggedTxn txn = Workload.create(maker, (1L << 32) + i, 10);
        maker.apply(txn, EventSink.NONE);
        apache.append(txn);
      }
      apache.commit();
    }
    Files.writeString(dir.resolve("data/version-2/acceptedEpoch"), "1");
    Files.writeString(dir.resolve("data/version-2/currentEpoch"), "1");
    Files.delete(dir.resolve("data/version-2/snapshot.0"));
    Member member = recover();
    assertThat(member.standing()).isEqualTo(Member.Standing.WHOLE);
    assertThat(member.recovered().lastZxid()).isEqualTo((1L << 32) + 50);
  }

  /** The server was killed during a write and restarted in the next epoch. */
  @Test
  void interruptedWriteBeforeTheNextEpochIsAccepted() throws IOException {
    StateMachine maker = new StateMachine(Workload.CONFIG);
    try (Apache apache = new Apache(dir.resolve("data"), dir.resolve("log"))) {
      for (int i = 1; i <= 50; i++) {
        LoggedTxn txn = Workload.create(maker, EPOCH + i, 3000);
        maker.apply(txn, EventSink.NONE);
        apache.append(txn);
        apache.apply(txn);
      }
      apache.commit();
    }
    Path log = dir.resolve("log/version-2/log.500000001");
    byte[] bytes = Files.readAllBytes(log);
    // The process was killed before it had written the second half of the last entry.
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    for (int i = end - 1500; i < end; i++) {
      bytes[i] = 0;
    }
    Files.write(log, bytes);
    StateMachine second = new StateMachine(Workload.CONFIG);
    for (int i = 1; i <= 49; i++) {
      second.apply(Workload.create(second, EPOCH + i, 3000), EventSink.NONE);
    }
    try (Apache apache = new Apache(dir.resolve("data"), dir.resolve("log"))) {
      assertThat(apache.tree.lastProcessedZxid).isEqualTo(EPOCH + 49);
      for (int i = 1; i <= 10; i++) {
        LoggedTxn txn = Workload.create(second, (6L << 32) + i, 10);
        second.apply(txn, EventSink.NONE);
        apache.append(txn);
        apache.apply(txn);
      }
      apache.commit();
    }
    Files.writeString(dir.resolve("data/version-2/acceptedEpoch"), "6");
    Files.writeString(dir.resolve("data/version-2/currentEpoch"), "6");
    Member member = recover();
    assertThat(member.standing()).isEqualTo(Member.Standing.WHOLE);
    assertThat(member.recovered().lastZxid()).isEqualTo((6L << 32) + 10);
  }
}
