package conclave.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.keyspace.Keyspace;
import conclave.keyspace.Limits;
import conclave.keyspace.Request;
import conclave.protocol.JuteWriter;
import conclave.protocol.LoggedTxn;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.state.Caller;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateMachine;
import conclave.storage.Compression;
import conclave.storage.DamagedException;
import conclave.storage.FileNames;
import conclave.storage.StorageOptions;
import conclave.storage.TestStorage;
import conclave.storage.Workload;
import conclave.storage.recovery.Storage;
import conclave.storage.replay.Replayer;
import conclave.storage.replay.Timeline;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.SimulatedDisk;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

/** Files with right checksums, whose data about etcd's keys is wrong. */
class MalformedKeysTest {
  private static final StorageOptions OPTIONS = TestStorage.options("/data");
  private static final LoggedTxn MALFORMED_CHANGE =
      new LoggedTxn(
          new TxnHeader(0, 0, 2, 0),
          new Txn.SetData(OpCode.SET_DATA, Paths.KEYS, new byte[] {1}, 1),
          null);

  private final SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
  private final StateMachine state = new StateMachine(Workload.CONFIG);
  private final Replayer replayer = new Replayer(disk, OPTIONS, Workload.CONFIG, Notices.NONE);

  private static LoggedTxn put(StateMachine state) {
    Request put = Request.Put.of(new byte[] {'k'}, new byte[0]);
    return state.keys().prepare(put, Limits.DEFAULT, new Caller(0, 0, List.of()), 1, 0).txn();
  }

  private void logMalformedChange() {
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      LoggedTxn put = put(TestStorage.recover(storage).state());
      storage.log().append(put);
      storage.log().append(MALFORMED_CHANGE);
      storage.log().sync();
    }
  }

  /** Stores the tree with an empty keyspace in one file, as a downloaded snapshot has them. */
  private void storeSnapshot() throws IOException {
    ByteArrayOutputStream tree = new ByteArrayOutputStream();
    SnapshotWriter.write(state.beginSnapshot(), new ReentrantLock(), OPTIONS, tree);
    JuteWriter keys = new JuteWriter();
    new KeyStreamWriter(Keyspace.EMPTY, state.lastAppliedZxid()).write(keys);
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    SnapshotWriter.merge(
        new ByteArrayInputStream(tree.toByteArray()),
        new ByteArrayInputStream(keys.toByteArray()),
        OPTIONS,
        file);
    String name = FileNames.snapshot(state.lastAppliedZxid(), Compression.NONE);
    disk.put(OPTIONS.snapshotDirectory().resolve(name), file.toByteArray());
  }

  @Test
  void malformedChangeInTheLogIsDamage() {
    logMalformedChange();
    assertThatThrownBy(replayer::toEnd)
        .isInstanceOf(DamagedException.class)
        .hasMessageContaining("log.1 at offset")
        .hasMessageContaining("the entry can't be decoded");
  }

  @Test
  void timelineDoesNotTakeAMalformedChangeForTheEndOfTheLog() {
    logMalformedChange();
    Timeline timeline = new Timeline(disk, OPTIONS);
    assertThatThrownBy(() -> timeline.readAfter(0, txn -> state.apply(txn, EventSink.NONE)))
        .isInstanceOf(DamagedException.class);
  }

  @Test
  void malformedChangeInASnapshotIsDamage() throws IOException {
    state.apply(put(state), EventSink.NONE);
    assertThatThrownBy(() -> state.apply(MALFORMED_CHANGE, EventSink.NONE))
        .isInstanceOf(MalformedRecordException.class);
    storeSnapshot();
    assertThatThrownBy(replayer::toEnd).isInstanceOf(DamagedException.class);
  }

  @Test
  void snapshotWithKeysButWithoutTheirZnodeIsSkipped() throws IOException {
    storeSnapshot();
    assertThatThrownBy(replayer::toEnd)
        .isInstanceOf(DamagedException.class)
        .hasMessageContaining("it has keys of the etcd API, but no znode /zookeeper/keys");
  }
}
