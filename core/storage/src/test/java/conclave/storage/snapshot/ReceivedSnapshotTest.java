package conclave.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.JuteWriter;
import conclave.protocol.Paths;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateMachine;
import conclave.storage.DamagedException;
import conclave.storage.DiskFile;
import conclave.storage.StorageOptions;
import conclave.storage.TestStorage;
import conclave.storage.Workload;
import conclave.storage.Workload.Picture;
import conclave.storage.recovery.Storage;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader's snapshot is stored on disk, and only its system znodes are in memory. */
class ReceivedSnapshotTest {
  private static final StorageOptions OPTIONS = TestStorage.options("/logs");
  private static final int TXNS = 400;
  private static final String CONFIGURATION = "server.1=a:1:2:participant\nversion=7";

  private final StateMachine leaders = new StateMachine(Workload.CONFIG);
  private final SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
  private Storage storage = Storage.open(OPTIONS, disk);
  private Map<Path, byte[]> before = Map.of();
  private byte[] stream = {};

  @BeforeEach
  void writeStream() {
    storage.recover(Workload.CONFIG, Notices.NONE);
    before = disk.files();
    Workload workload = new Workload(1);
    for (long zxid = 1; zxid <= TXNS; zxid++) {
      leaders.apply(workload.next(leaders, zxid), EventSink.NONE);
    }
    leaders.configuration(CONFIGURATION, 0);
    SnapshotStreamWriter writer = new SnapshotStreamWriter(leaders.beginSnapshot());
    JuteWriter out = new JuteWriter();
    while (writer.write(out, 1000)) {
      // The loop condition does the work.
    }
    stream = out.toByteArray();
  }

  @AfterEach
  void close() {
    storage.close();
  }

  private ReceivedSnapshot receive(int bytes) throws IOException {
    ReceivedSnapshot snapshot = storage.receive(-1, TXNS, Workload.CONFIG, Notices.NONE);
    for (int at = 0; at < bytes; at += 100) {
      snapshot.feed(stream, at, Math.min(100, bytes - at));
    }
    return snapshot;
  }

  @Test
  void onlySystemZnodesAreInMemoryUntilItIsLoaded() throws IOException {
    try (ReceivedSnapshot snapshot = receive(stream.length)) {
      assertThat(snapshot.outline().nodeCount()).isEqualTo(4);
      assertThat(snapshot.outline().data(Paths.CONFIG))
          .asString(StandardCharsets.UTF_8)
          .isEqualTo(CONFIGURATION);
      assertThat(Picture.of(snapshot.load())).isEqualTo(Picture.of(leaders));
    }
    assertThat(disk.files()).usingRecursiveComparison().isEqualTo(before);
  }

  @Test
  void transferThatBreaksOffChangesNoFile() throws IOException {
    try (ReceivedSnapshot snapshot = receive(stream.length / 2)) {
      assertThat(snapshot.isDone()).isFalse();
    }
    assertThat(disk.files()).usingRecursiveComparison().isEqualTo(before);
  }

  @Test
  void nextStartDeletesTheFileOfAKilledServer() throws IOException {
    receive(stream.length / 2);
    SimulatedDisk after = disk.afterKill(Faults.NONE);
    storage = Storage.open(OPTIONS, after);
    storage.recover(Workload.CONFIG, Notices.NONE);
    assertThat(after.files().keySet()).isEqualTo(before.keySet());
  }

  @Test
  void fileThatWasCutOffIsNotLoaded() throws IOException {
    try (ReceivedSnapshot snapshot = receive(stream.length)) {
      Path path =
          disk.files().keySet().stream().filter(p -> !before.containsKey(p)).findAny().get();
      try (DiskFile file = disk.openForWrite(path)) {
        file.truncate(stream.length / 2);
      }
      assertThatThrownBy(snapshot::load)
          .isInstanceOf(DamagedException.class)
          .hasMessageContaining("unexpected end");
    }
  }
}
