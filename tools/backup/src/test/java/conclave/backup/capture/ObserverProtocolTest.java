package conclave.backup.capture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.admin.text.Moment;
import conclave.backup.FakeSource;
import conclave.backup.repository.BackupFile;
import conclave.backup.repository.BranchChoice;
import conclave.backup.repository.Encryption;
import conclave.backup.repository.Index;
import conclave.backup.repository.Repository;
import conclave.backup.repository.RepositoryArchive;
import conclave.backup.store.DirectoryStore;
import conclave.backup.store.TestRetries;
import conclave.protocol.Activation;
import conclave.protocol.JuteWriter;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Zxid;
import conclave.server.loop.Clock;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A scripted leader, whose connection breaks at the end of the script. */
class ObserverProtocolTest {
  @TempDir Path root;
  private final FakeSource history = new FakeSource().write(5);
  private JuteWriter script = new JuteWriter();
  private final List<QuorumPacket> answers = new ArrayList<>();
  private final AtomicLong refusedEpoch = new AtomicLong(-1);

  /** As from ZooKeeper: the snapshot is named 3 but has 5, and transaction 3 is sent again. */
  @BeforeEach
  void sendFuzzySnapshot() {
    send(QuorumPacketType.LEADERINFO, Zxid.beginOf(1));
    send(QuorumPacketType.SNAP, 3);
    byte[] snapshot = history.snapshot();
    script.writeRaw(snapshot, 0, snapshot.length);
    history.write(3);
    for (long zxid = 3; zxid <= 5; zxid++) {
      sendTransaction(QuorumPacketType.PROPOSAL, zxid);
      send(QuorumPacketType.COMMIT, zxid);
    }
    send(QuorumPacketType.NEWLEADER, Zxid.beginOf(1));
  }

  private void send(QuorumPacketType type, long zxid) {
    new QuorumPacket(type, zxid).write(script);
  }

  private void sendTransaction(QuorumPacketType type, long zxid) {
    new QuorumPacket(type, zxid, history.body(zxid)).write(script);
  }

  private Repository record(int chunkBytes) throws IOException {
    Source leader =
        (afterZxid, receiver) -> {
          ObserverProtocol protocol =
              new ObserverProtocol(-7, refusedEpoch, afterZxid, receiver, answers::add, () -> null);
          for (int at = 0; at < script.length(); at += chunkBytes) {
            protocol.received(
                Arrays.copyOfRange(script.array(), at, Math.min(script.length(), at + chunkBytes)));
          }
          throw new EOFException();
        };
    Repository repository =
        new Repository(new DirectoryStore(root), Encryption.NONE, TestRetries.IMMEDIATE);
    try (Spool spool = Spool.open(null, repository)) {
      Index index = spool.attach(List.of());
      assertThatThrownBy(() ->
              Recorder.copy(
                  leader,
                  new BranchChoice(index, 0, false)::of,
                  spool,
                  Clock.SYSTEM,
                  repository::add))
          .isInstanceOf(IOException.class);
    }
    return repository;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 100_000})
  void aFuzzySnapshotCountsFromTheEndOfTheSynchronisation(int chunkBytes) throws Exception {
    send(QuorumPacketType.UPTODATE, -1);
    sendTransaction(QuorumPacketType.INFORM, 6);
    new QuorumPacket(QuorumPacketType.INFORMANDACTIVATE, 7, Activation.toBytes(1, history.body(7)))
        .write(script);
    send(QuorumPacketType.PING, 7);
    RepositoryArchive archive = new RepositoryArchive(record(chunkBytes), 0, true);

    assertThatThrownBy(() -> archive.stateAt(new Moment.AtZxid(4)))
        .hasMessageContaining("doesn't cover");
    assertThat(FakeSource.digestOf(archive.stateAt(new Moment.AtZxid(5))))
        .isEqualTo(history.digestAt(5));
    assertThat(FakeSource.digestOf(archive.stateAt(new Moment.Latest())))
        .isEqualTo(history.digestAt(7));
    assertThat(answers)
        .extracting(QuorumPacket::type)
        .containsExactly(
            QuorumPacketType.OBSERVERINFO,
            QuorumPacketType.ACKEPOCH,
            QuorumPacketType.ACK,
            QuorumPacketType.PING);
  }

  /** As from ZooKeeper after /commands/restore. The backup must not look complete. */
  @Test
  void newTransactionWithAZxidOfTheSnapshotEndsTheConnection() throws IOException {
    send(QuorumPacketType.UPTODATE, -1);
    sendTransaction(QuorumPacketType.INFORM, 2);
    send(QuorumPacketType.PING, 2);
    record(100);

    assertThat(answers).extracting(QuorumPacket::type).endsWith(QuorumPacketType.ACK);

    answers.clear();
    record(100);
    assertThat(answers)
        .as("the next connection asks for no data")
        .extracting(QuorumPacket::type)
        .containsExactly(QuorumPacketType.OBSERVERINFO);
  }

  @Test
  void dataOfALaterEpochThanTheLeadersIsRefused() throws IOException {
    script = new JuteWriter();
    send(QuorumPacketType.LEADERINFO, Zxid.beginOf(1));
    send(QuorumPacketType.SNAP, Zxid.beginOf(27) + 8);
    byte[] snapshot = history.snapshot();
    script.writeRaw(snapshot, 0, snapshot.length);
    send(QuorumPacketType.NEWLEADER, Zxid.beginOf(1));
    send(QuorumPacketType.UPTODATE, -1);

    assertThat(record(100).index().files()).isEmpty();
    assertThat(refusedEpoch).hasValue(1);
  }

  @Test
  void nothingIsStoredBeforeUpToDate() throws IOException {
    assertThat(record(100).index().files()).isEmpty();
  }

  @Test
  void aProposalWithoutACommitIsNotStored() throws IOException {
    sendTransaction(QuorumPacketType.PROPOSAL, 6);
    send(QuorumPacketType.UPTODATE, -1);
    assertThat(record(100).index().files()).isEmpty();
  }

  @Test
  void theLogEndsBeforeASkippedTransaction() throws IOException {
    send(QuorumPacketType.UPTODATE, -1);
    sendTransaction(QuorumPacketType.INFORM, 6);
    sendTransaction(QuorumPacketType.INFORM, 8);
    assertThat(record(100).index().files())
        .extracting(BackupFile::lastZxid)
        .containsExactly(5L, 6L);
  }
}
