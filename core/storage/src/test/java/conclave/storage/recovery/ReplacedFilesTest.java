package conclave.storage.recovery;

import static conclave.storage.TestStorage.recover;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.state.CommitMark;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateMachine;
import conclave.storage.StorageOptions;
import conclave.storage.TestStorage;
import conclave.storage.TestStorage.History;
import conclave.storage.Workload;
import conclave.storage.marks.CommitMarkFile;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.Faults.Fault;
import conclave.storage.simulated.PowerCut;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What a member keeps when its data is replaced, and what it records about its commits. */
class ReplacedFilesTest {
  private static final int TXNS = 70;
  private static final StorageOptions OPTIONS = TestStorage.options("/logs");
  private static History history;

  private final SimulatedDisk disk = SimulatedDisk.of(history.files(), Faults.NONE);

  @BeforeAll
  static void writeHistory() throws IOException {
    history = History.of(TXNS, OPTIONS);
  }

  /** Starts a standalone server on the kept files, beside the remaining ones if wanted. */
  private static void assertKeptEverything(SimulatedDisk after, boolean withRemaining) {
    Map<Path, byte[]> files = new HashMap<>();
    Map<Path, byte[]> all = after.files();
    all.forEach((path, bytes) -> {
      if (path.toString().contains("/replaced-")) {
        files.put(Path.of(path.toString().replaceFirst("/replaced-\\d+", "")), bytes);
      } else if (withRemaining) {
        files.putIfAbsent(path, bytes);
      }
    });
    files.keySet().removeIf(path -> path.getFileName().toString().startsWith("conclave."));
    try (Storage storage = Storage.open(OPTIONS, SimulatedDisk.of(files, Faults.NONE))) {
      assertThat(recover(storage).state().digest()).isEqualTo(history.digests().get((long) TXNS));
    }
  }

  @Test
  void anInstallationLeavesTheKeptFiles() {
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      recover(storage);
      assertThat(storage.keepFiles(0))
          .containsExactly(Path.of("/data/replaced-1"), Path.of("/logs/replaced-1"));
      StateMachine theirs = new StateMachine(Workload.CONFIG);
      theirs.apply(Workload.create(theirs, 30, 10), EventSink.NONE);
      storage.install(theirs);
    }
    assertKeptEverything(disk.afterPowerCut(new Random(1), Faults.NONE), false);
  }

  @Test
  void aTruncationKeepsOnlyTheFilesWithLaterTransactions() {
    for (long zxid : new long[] {29, 30, 47, 69}) {
      SimulatedDisk cut = SimulatedDisk.of(history.files(), Faults.NONE);
      try (Storage storage = Storage.open(OPTIONS, cut)) {
        recover(storage);
        storage.keepFiles(zxid);
        storage.truncate(zxid, Workload.CONFIG, Notices.NONE);
      }
      assertThat(cut.files()).doesNotContainKey(Path.of("/logs/replaced-1/version-2/log.1"));
      assertKeptEverything(cut.afterPowerCut(new Random(zxid), Faults.NONE), true);
    }
  }

  @Test
  void earlierCopiesAreNeverOverwritten() {
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      recover(storage);
      storage.keepFiles(0);
      assertThat(storage.keepFiles(0)).contains(Path.of("/data/replaced-2"));
    }
  }

  @Test
  void aResetMemberVotesOnlyOnRequest() {
    for (boolean mayVote : new boolean[] {false, true}) {
      try (Storage storage = Storage.open(OPTIONS, disk)) {
        storage.reset(mayVote);
      }
      Member member = start(disk);
      assertThat(member.recovered().lastZxid()).isZero();
      assertThat(member.standing())
          .isEqualTo(mayVote ? Member.Standing.WHOLE : Member.Standing.INCOMPLETE);
    }
    disk.files().keySet().stream()
        .filter(path -> path.toString().contains("replaced-2"))
        .forEach(disk::remove);
    assertKeptEverything(disk, false);
  }

  private static Member start(SimulatedDisk on) {
    try (Storage storage = Storage.open(OPTIONS, on)) {
      return storage.recoverMember(Workload.CONFIG, Notices.NONE);
    }
  }

  @Test
  void anInterruptedResetLosesNothingAndLeavesNoVoterWithLessData() {
    boolean isInterrupted = true;
    for (int call = 1; isInterrupted; call++) {
      SimulatedDisk cut =
          SimulatedDisk.of(history.files(), Faults.at(Fault.POWER_CUT_BEFORE, call));
      try (Storage storage = Storage.open(OPTIONS, cut)) {
        storage.reset(false);
        isInterrupted = false;
      } catch (PowerCut expected) {
        // The files are checked below.
      }
      SimulatedDisk after = cut.afterPowerCut(new Random(call), Faults.NONE);
      assertKeptEverything(after, true);
      Member member = start(after);
      assertThat(
              member.standing() != Member.Standing.WHOLE || member.recovered().lastZxid() == TXNS)
          .isTrue();
    }
  }

  @Test
  void theCommitMarkSurvivesAKillAndDamageToOneOfItsSlots() {
    Storage storage = Storage.open(OPTIONS, disk);
    assertThat(storage.commitMark().read()).isEqualTo(CommitMark.NONE);
    // After a truncation, the newer mark has lower zxids.
    CommitMark older = new CommitMark(9, 1, 3, 12, 5);
    CommitMark newer = new CommitMark(8, 1, 4, 8, 5);
    storage.commitMark().write(older);
    int syncs = disk.calls();
    storage.commitMark().write(newer);
    assertThat(disk.calls() - syncs).as("calls of the disk, without a sync").isLessThanOrEqualTo(1);

    SimulatedDisk killed = disk.afterKill(Faults.NONE);
    CommitMarkFile file = new CommitMarkFile(killed, Path.of("/logs/version-2"));
    assertThat(file.read()).isEqualTo(newer);
    killed.flip(Path.of("/logs/version-2/conclave.committed"), 20, 1);
    assertThat(file.read()).isEqualTo(older);
    killed.flip(Path.of("/logs/version-2/conclave.committed"), 80, 1);
    assertThat(file.read()).isEqualTo(CommitMark.NONE);
  }

  @Test
  void theFirstMarkWithATermSurvivesAPowerCut() throws IOException {
    Path directory = Path.of("/logs");
    SimulatedDisk disk =
        SimulatedDisk.of(Map.of(directory.resolve("other"), new byte[1]), Faults.NONE);
    CommitMarkFile file = new CommitMarkFile(disk, directory);
    file.write(new CommitMark(0, 0, 0, 1, 0));
    file.write(new CommitMark(1, 7, 0, 1, 0));
    Random random = new Random(1);
    for (int cut = 0; cut < 20; cut++) {
      assertThat(
              new CommitMarkFile(disk.afterPowerCut(random, Faults.NONE), directory).read().token())
          .isEqualTo(7);
    }
  }
}
