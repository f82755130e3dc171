package conclave.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.state.NewEnsemble;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.storage.Disk;
import conclave.storage.KeyHistory;
import conclave.storage.StorageOptions;
import conclave.storage.TestStorage;
import conclave.storage.marks.IncompleteMarker;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.PowerCut;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MajorityRecoveryTest {
  private static final StorageOptions OPTIONS = TestStorage.options("/logs");
  private static final int TXNS = 20;
  private static final long EPOCH = 1000;

  /** The steps of the command. */
  private static void recover(Disk disk) throws IOException {
    MajorityRecovery recovery = new MajorityRecovery(disk, OPTIONS);
    StateMachine state = SurvivingData.read(disk, OPTIONS, StateConfig.DEFAULT).state();
    if (!state.lineage().exists()) {
      assertThat(state.lastAppliedZxid()).isEqualTo(TXNS);
      new NewEnsemble(7, EPOCH, 5000, 0).begin(state, state.keys().keyspace());
      recovery.install(state, "plan");
    }
    if (recovery.isUnfinished()) {
      recovery.finish(EPOCH);
    }
  }

  @Test
  void repeatedRunFinishesAfterAPowerCutAtAnyCallAndKeepsEveryFile() throws IOException {
    SimulatedDisk original = new SimulatedDisk(Faults.NONE);
    new KeyHistory(3, 100).write(original, OPTIONS, TXNS);
    new IncompleteMarker(original, OPTIONS.snapshotDirectory()).add(IncompleteMarker.Lost.HISTORY);
    SimulatedDisk uncut = SimulatedDisk.of(original.files(), Faults.NONE);
    recover(uncut);
    long digest = SurvivingData.read(uncut, OPTIONS, StateConfig.DEFAULT).state().digest();

    for (int call = 1; call <= uncut.calls(); call++) {
      SimulatedDisk cut =
          SimulatedDisk.of(original.files(), Faults.at(Faults.Fault.POWER_CUT_AFTER, call));
      assertThatThrownBy(() -> recover(cut)).isInstanceOf(PowerCut.class);
      SimulatedDisk disk = cut.afterPowerCut(new Random(call), Faults.NONE);
      recover(disk);
      try (Storage storage = Storage.openForStart(OPTIONS, disk, 0)) {
        Member member = storage.recoverMember(StateConfig.DEFAULT, Notices.NONE);
        assertThat(member.standing()).as("call %d", call).isEqualTo(Member.Standing.WHOLE);
        assertThat(member.epochs().current()).isEqualTo(EPOCH);
        assertThat(member.recovered().state().digest()).isEqualTo(digest);
        assertThat(member.recovered().state().keys().keyspace().revision()).isEqualTo(5000);
      }
      assertThat(disk.files().values()).containsAll(original.files().values());
    }
  }
}
