package conclave.storage.replay;

import conclave.keyspace.Keyspace;
import conclave.protocol.LoggedTxn;
import conclave.protocol.TxnDigest;
import conclave.protocol.Zxid;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.storage.DamagedException;
import conclave.storage.Disk;
import conclave.storage.FileNames;
import conclave.storage.StorageOptions;
import conclave.storage.log.LogNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One run of a {@link Replayer}: the newest usable snapshot, its keys and the log after them, with
 * what was noticed about the files. Only reads.
 */
public final class Replay {
  private final Disk disk;
  private final StorageOptions options;
  private final Inventory files;
  private final List<String> warnings = new ArrayList<>();
  private final SnapshotLoader snapshots;
  private final @Nullable Path snapshot;
  private final long snapshotZxid;
  private final StateMachine state;
  private final KeyLoader keys;
  private final LogReader log;

  /** Whether the state began empty, and no digest has confirmed yet that this is right. */
  private boolean beginningUnproven;

  /** The changes of epoch since the last digest. Refused requests have no digest. */
  private final List<EpochChange> unconfirmed = new ArrayList<>();

  private long replayed;

  private record EpochChange(long zxidBefore, long zxidAfter) {}

  /**
   * Loads the snapshot and the keys.
   *
   * @param limit the last transaction to read
   * @throws DamagedException if there is nothing to begin with
   */
  Replay(
      Disk disk,
      StorageOptions options,
      Inventory files,
      long limit,
      StateConfig config,
      Notices notices)
      throws IOException {
    this.disk = disk;
    this.options = options;
    this.files = files;
    this.snapshots =
        new SnapshotLoader(disk, options.snapshotDirectory(), files.snapshots(), warnings);
    SnapshotLoader.Loaded loaded = snapshots.loadNewest(limit, config, notices);
    this.snapshot = loaded == null ? null : loaded.path();
    this.state = loaded == null ? new StateMachine(config, notices) : loaded.state();
    this.snapshotZxid = state.lastAppliedZxid();
    if (loaded == null) {
      beginEmpty(files.logs());
    }
    this.keys = new KeyLoader(disk, options, state, warnings);
    long after = keys.load(limit, files.logs());
    this.log = new LogReader(disk, options, files, snapshots, after, limit, this::apply);
  }

  /**
   * Applies the log to the state. Call once.
   *
   * @throws DamagedException if transactions are missing or damaged
   */
  void run() throws IOException {
    try {
      log.read();
      if (beginningUnproven) {
        throw noValidSnapshot(files.logs().get(0));
      }
      log.checkEnd();
    } catch (DamagedException e) {
      throw keys.explain(e);
    }
    keys.check(log.lastZxid());
    state.endReplay();
  }

  public Recovered result() {
    long bytes =
        log.ends().stream()
            .filter(end -> end.lastZxid() > snapshotZxid)
            .mapToLong(LogReader.FileEnd::offset)
            .sum();
    return new Recovered(
        state, log.lastZxid(), snapshotZxid, replayed, bytes, false, List.copyOf(warnings));
  }

  /** The snapshot that was loaded; null if the state began empty. */
  public @Nullable Path snapshot() {
    return snapshot;
  }

  public List<SnapshotLoader.Misnamed> misnamedSnapshots() {
    return snapshots.misnamed();
  }

  /** The snapshot's keys if no key file belongs to it; otherwise null. */
  public @Nullable Keyspace keysWithoutFile() {
    return keys.withoutFile();
  }

  /** The log files that were read completely, oldest first. */
  public List<LogReader.FileEnd> logEnds() {
    return log.ends();
  }

  /** Whether the logs have peculiarities that only ZooKeeper's servers cause. */
  public boolean isWrittenByZooKeeper() {
    return log.isWrittenByZooKeeper();
  }

  /** Without a valid snapshot, the logs must begin with the first transaction. */
  private void beginEmpty(List<Long> logs) {
    if (logs.isEmpty()) {
      throw new DamagedException(
          options.snapshotDirectory(), "no valid snapshot found: " + warnings);
    }
    beginningUnproven = !options.trustEmptySnapshot() && logs.get(0) != 1;
    if (beginningUnproven && (int) (long) logs.get(0) != 1) {
      throw noValidSnapshot(logs.get(0));
    }
    warnings.add("No valid snapshot found: replaying the logs from the first transaction");
  }

  private DamagedException noValidSnapshot(long firstLog) {
    return new DamagedException(
        options.snapshotDirectory(),
        "no valid snapshot found, and "
            + FileNames.log(firstLog)
            + " may not be the first log file. Restore the snapshots. If it is the first one,"
            + " set snapshot.trust.empty=true to replay the logs onto an empty tree"
            + (warnings.isEmpty() ? "" : ". Warnings: " + warnings));
  }

  private void apply(LoggedTxn txn, long previousZxid, Path file) throws IOException {
    if (txn.zxid() != previousZxid + 1 && state.digestMismatches() == 0) {
      unconfirmed.add(new EpochChange(previousZxid, txn.zxid()));
    }
    keys.apply(txn);
    TxnDigest digest = txn.digest();
    if (digest != null) {
      // Zxids don't prove that the logs are complete, because every epoch begins with 1.
      if (beginningUnproven && digest.treeDigest() != state.digest()) {
        throw noValidSnapshot(txn.zxid());
      }
      beginningUnproven = false;
      while (!unconfirmed.isEmpty()) {
        checkEpochChange(unconfirmed.remove(0), file);
      }
    }
    replayed++;
  }

  /**
   * ZooKeeper's headers don't show a gap between two epochs. A misnamed file that fits there may be
   * a copy of truncated transactions, so it is part of the log only if the digest differs without
   * it.
   */
  private void checkEpochChange(EpochChange change, Path file) throws IOException {
    if (state.digestMismatches() > 0
        && new LogNames(disk, options.logDirectory(), options.maxEntryBytes(), warnings)
            .hasOtherFileBetween(change.zxidBefore(), change.zxidAfter())) {
      throw DamagedException.missing(
          file,
          -1,
          change.zxidBefore(),
          "the transactions after " + Zxid.hex(change.zxidBefore()) + " are in a misnamed file");
    }
  }
}
