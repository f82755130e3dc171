package conclave.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.LoggedTxn;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateMachine;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Some network and FUSE file systems don't support shared memory mappings. */
class NoSharedMappingsTest {
  private static final StorageOptions OPTIONS = StorageOptions.in(Path.of("/data"));

  enum Refusal {
    MAPPING,
    FIRST_ACCESS
  }

  private static final class WithoutMappings extends ForwardingDisk {
    private final Refusal refusal;

    WithoutMappings(Disk disk, Refusal refusal) {
      super(disk);
      this.refusal = refusal;
    }

    @Override
    public DiskFile openMapped(Path path) throws IOException {
      if (refusal == Refusal.MAPPING) {
        throw new IOException("No such device");
      }
      return new File(super.openMapped(path)) {
        @Override
        public void write(ByteBuffer from, long position) throws IOException {
          throw new IOException("can't reach " + path + " in memory");
        }
      };
    }
  }

  @ParameterizedTest
  @EnumSource
  void marksAreWrittenWithoutSharedMappings(Refusal refusal) {
    SimulatedDisk files = new SimulatedDisk(Faults.NONE);
    Disk disk = new WithoutMappings(files, refusal);
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      StateMachine state = storage.recover(Workload.CONFIG, Notices.NONE).state();
      for (int zxid = 1; zxid <= 20; zxid++) {
        LoggedTxn txn = Workload.create(state, zxid, 10);
        storage.log().append(txn);
        assertThat(storage.log().sync()).isEqualTo(zxid);
        state.apply(txn, EventSink.NONE);
        if (zxid == 10) {
          storage.log().roll();
        }
      }
    }
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      assertThat(storage.recover(Workload.CONFIG, Notices.NONE).lastZxid()).isEqualTo(20);
    }
    files.remove(Path.of("/data/version-2/log.b"));
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      assertThatThrownBy(() -> storage.recover(Workload.CONFIG, Notices.NONE))
          .isInstanceOf(DamagedException.class)
          .hasMessageContaining("writes up to 0x14 were acknowledged");
    }
  }
}
