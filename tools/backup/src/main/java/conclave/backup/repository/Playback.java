package conclave.backup.repository;

import conclave.history.Archive;
import conclave.protocol.JuteReader;
import conclave.protocol.LoggedTxn;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.TxnDigest;
import conclave.protocol.Zxid;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateMachine;
import conclave.storage.snapshot.SnapshotStreamDecoder;
import java.io.IOException;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Loads a copy, and applies the logs that continue it. No clock runs, so no lease or session
 * expires.
 */
final class Playback {
  private static final int LONGEST_ITEM_BYTES = 1 << 29;

  static final BiConsumer<LoggedTxn, StateMachine> APPLY =
      (txn, state) -> state.apply(txn, EventSink.NONE);

  private final Repository repository;
  private final int branch;
  private final boolean checksDigests;
  private @Nullable StateMachine state;
  private @Nullable LoggedTxn last;
  private boolean hasStopped;

  private Playback(Repository repository, int branch, boolean checksDigests) {
    this.repository = repository;
    this.branch = branch;
    this.checksDigests = checksDigests;
  }

  static Playback from(Repository repository, BackupFile copy, boolean checksDigests)
      throws IOException {
    Playback playback = new Playback(repository, copy.branch(), checksDigests);
    playback.load(copy);
    return playback;
  }

  StateMachine state() {
    return Objects.requireNonNull(state);
  }

  /** Returns the last applied transaction; null if only a snapshot has it. */
  @Nullable LoggedTxn last() {
    return last;
  }

  /** ZooKeeper's snapshot is fuzzy; the transactions in the same file make it exact. */
  private void load(BackupFile copy) throws IOException {
    var decoder =
        new SnapshotStreamDecoder(
            StateMachine.restore(Archive.STATE_CONFIG, Notices.NONE), LONGEST_ITEM_BYTES);
    repository.read(
        copy.name(),
        new ContentVisitor() {
          @Override
          public void snapshot(byte[] piece) {
            decoder.feed(piece, 0, piece.length);
            if (decoder.isDone()) {
              state = decoder.finish(copy.afterZxid());
              state.beginCatchingUp();
            }
          }

          @Override
          public void transaction(byte[] body) {
            if (state != null) {
              apply(LoggedTxn.read(new JuteReader(body)), APPLY);
            }
          }
        });
    if (state == null || state.lastAppliedZxid() != copy.lastZxid()) {
      throw new DamagedFileException(copy.name(), "is incomplete");
    }
    state.endCatchingUp();
    checkDigest(copy);
  }

  /**
   * Applies transactions up to a zxid.
   *
   * @param index has a period that reaches from the state to {@code upToZxid}
   * @param applier must apply each transaction to the state
   */
  void advance(Index index, long upToZxid, BiConsumer<LoggedTxn, StateMachine> applier)
      throws IOException {
    hasStopped = false;
    Iterator<BackupFile> logs = index.logsAfter(branch, state().lastAppliedZxid()).iterator();
    while (!hasStopped && state().lastAppliedZxid() < upToZxid) {
      if (!logs.hasNext()) {
        throw new IOException(
            "the log after " + Zxid.hex(state().lastAppliedZxid()) + " was pruned meanwhile");
      }
      BackupFile log = logs.next();
      try {
        play(log, upToZxid, applier);
      } catch (DamagedFileException e) {
        Index current = repository.index();
        if (current.lists(log)) {
          throw e;
        }
        // Another process has merged the file into a larger one.
        logs = current.logsAfter(branch, state().lastAppliedZxid()).iterator();
      }
    }
  }

  private void play(BackupFile log, long upToZxid, BiConsumer<LoggedTxn, StateMachine> applier)
      throws IOException {
    repository.read(
        log.name(),
        body -> {
          LoggedTxn txn = LoggedTxn.read(new JuteReader(body));
          if (txn.zxid() > state().lastAppliedZxid()) {
            hasStopped |= txn.zxid() > upToZxid;
            if (!hasStopped) {
              apply(txn, applier);
              checkDigest(log);
            }
          }
        });
  }

  private void apply(LoggedTxn txn, BiConsumer<LoggedTxn, StateMachine> applier) {
    long previous = state().lastAppliedZxid();
    if (!Zxid.followsStandalone(previous, txn.zxid())) {
      throw new MalformedRecordException(Zxid.hex(txn.zxid()) + " follows " + Zxid.hex(previous));
    }
    applier.accept(txn, state());
    last = txn;
  }

  private void checkDigest(BackupFile file) throws DamagedFileException {
    TxnDigest expected = last == null ? null : last.digest();
    if (checksDigests
        && expected != null
        && expected.version() == TxnDigest.VERSION
        && expected.treeDigest() != state().digest()) {
      throw new DamagedFileException(
          file.name(),
          "yields a tree that differs from the leader's digest at "
              + Zxid.hex(state().lastAppliedZxid())
              + ". --ignore-digests reads it anyway");
    }
  }
}
