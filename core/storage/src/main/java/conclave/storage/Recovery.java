package conclave.storage;

import conclave.protocol.JuteReader;
import conclave.protocol.LoggedTxn;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.TxnDigest;
import conclave.protocol.Zxid;
import conclave.state.Notices;
import conclave.state.Restore;
import conclave.state.SnapshotImage;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.storage.FileNames.SnapshotName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the state: loads the newest valid snapshot, replays the log, and proves that no
 * transaction is missing.
 *
 * <p>{@link KeyRecovery} adds the keys of the etcd API, for which an older part of the log may be
 * needed.
 *
 * <p>The proof has five parts:
 *
 * <ol>
 *   <li>Zxids are consecutive from the snapshot to the end of the log.
 *   <li>Where a new epoch begins, zxids alone don't show a gap. So the log file's header must not
 *       name a later last transaction, and no snapshot's name may lie in between.
 *   <li>After the last entry of the last file there is nothing, zeros, or an interrupted write.
 *   <li>The log reaches at least as far as {@link SyncedMark}.
 *   <li>It reaches at least as far as the name of every snapshot, readable or not.
 * </ol>
 */
final class Recovery {
  private static final int REWRITE_BYTES = 256 << 10;

  private final Disk disk;
  private final StorageOptions options;
  private final Path snapshotDirectory;
  private final Path logDirectory;
  private final Snapshots snapshots;
  private final StateConfig config;
  private final Notices notices;
  private final List<String> warnings = new ArrayList<>();
  private final KeyRecovery keys;

  /** Whether the caller permits an empty start. */
  private boolean mayBegin;

  /** Transactions after this zxid aren't read. */
  private long limit = Long.MAX_VALUE;

  /** The first transaction after {@link #limit}. */
  private long beyond = Long.MAX_VALUE;

  /** The last transaction before {@link #beyond} according to its log file's header. */
  private long zxidBeforeBeyond;

  /**
   * All snapshots that were once complete. Each proves that a transaction with its zxid existed.
   */
  private List<SnapshotName> named = List.of();

  /**
   * Whether replay began with an empty state, and no digest has confirmed yet that this is right.
   */
  private boolean beginningUnproven;

  /** The snapshot that was loaded. */
  private @Nullable Path restored;

  private @Nullable SyncedMark mark;

  /** The new mark, after everything that was read has been made durable. */
  private @Nullable SyncedMark reached;

  /** Whether the logs have peculiarities that only ZooKeeper's servers cause. */
  private boolean writtenByZooKeeper;

  /** The changes of epoch since the last digest. Refused requests have no digest. */
  private final List<EpochChange> unconfirmed = new ArrayList<>();

  private long lastZxid;
  private long replayed;

  private record EpochChange(long zxidBefore, long zxidAfter) {}

  Recovery(
      Disk disk,
      StorageOptions options,
      Path snapshotDirectory,
      Path logDirectory,
      Snapshots snapshots,
      StateConfig config,
      Notices notices) {
    this.disk = disk;
    this.options = options;
    this.snapshotDirectory = snapshotDirectory;
    this.logDirectory = logDirectory;
    this.snapshots = snapshots;
    this.config = config;
    this.notices = notices;
    this.keys = new KeyRecovery(disk, snapshotDirectory, options.maxEntryBytes(), warnings);
  }

  /** Like {@link #run}, but starts with an empty state if there is no data. */
  Recovered runOrBegin() {
    mayBegin = true;
    return run();
  }

  Recovered run() {
    try {
      return recover();
    } catch (DamagedException e) {
      return runWithMissingLog(e);
    } catch (IOException e) {
      throw new StorageFailedException("cannot recover from", logDirectory, e);
    }
  }

  /** Retries if a file with another name contains the missing transactions. */
  private Recovered runWithMissingLog(DamagedException damage) {
    try {
      if (damage.missingAfter() < 0 || !logNames().findAfter(damage.missingAfter())) {
        throw damage;
      }
    } catch (IOException e) {
      throw new StorageFailedException("cannot rename a file in", logDirectory, e);
    }
    Recovery again =
        new Recovery(disk, options, snapshotDirectory, logDirectory, snapshots, config, notices);
    again.mayBegin = mayBegin;
    again.warnings.addAll(warnings);
    return again.run();
  }

  private LogNames logNames() {
    return new LogNames(disk, logDirectory, options.maxEntryBytes(), warnings);
  }

  /**
   * The state after {@code zxid}, or after the last transaction before it. Changes nothing on disk.
   * All files must be durable.
   *
   * @throws DamagedException if the files are insufficient
   */
  Recovered upTo(long zxid) throws IOException {
    limit = zxid;
    mark = SyncedMark.read(disk, logDirectory.resolve(FileNames.SYNCED_MARK));
    named = Snapshots.list(disk, snapshotDirectory);
    List<SnapshotName> found = new ArrayList<>(named);
    found.removeIf(snapshot -> snapshot.zxid() > zxid);
    if (found.isEmpty()) {
      throw new DamagedException(
          snapshotDirectory, "cannot truncate to " + Zxid.hex(zxid) + ": all snapshots are later");
    }
    StateMachine state = restoreNewest(found);
    if (state == null) {
      throw new DamagedException(snapshotDirectory, "no valid snapshot found: " + warnings);
    }
    long snapshotZxid = state.lastAppliedZxid();
    List<Long> logs = Snapshots.listLogs(disk, logDirectory);
    lastZxid = keys.restore(state, limit, logs);
    replay(logs, state);
    checkNamesReached(zxid);
    // Truncation relies on this state, so nothing before zxid may be missing from it.
    if (lastZxid != zxid
        && (beyond == Long.MAX_VALUE
            ? isSnapshotBefore(beyond)
            : isGapBefore(beyond, zxidBeforeBeyond))) {
      throw new DamagedException(
          logDirectory,
          "cannot truncate to "
              + Zxid.hex(zxid)
              + ": the transaction after "
              + Zxid.hex(lastZxid)
              + " is missing");
    }
    keys.check(state, lastZxid);
    state.endReplay();
    return new Recovered(state, lastZxid, snapshotZxid, replayed, false, List.copyOf(warnings));
  }

  private Recovered recover() throws IOException {
    // A killed server may have left directory changes that aren't durable yet.
    disk.forceDirectory(snapshotDirectory);
    disk.forceDirectory(logDirectory);
    SnapshotName installed = new Installation(disk, snapshotDirectory, logDirectory).resume();
    if (installed != null) {
      warnings.add(
          "Completed an interrupted resynchronisation: snapshot "
              + installed.name()
              + " replaced all other data");
    }
    mark = SyncedMark.read(disk, logDirectory.resolve(FileNames.SYNCED_MARK));
    List<Long> logs = withoutEmpty(logNames().list());
    List<SnapshotName> found = Snapshots.list(disk, snapshotDirectory);
    named = new ArrayList<>(found);
    boolean fresh = found.isEmpty() && logs.isEmpty();
    if (fresh && !mayBegin) {
      checkMayBeFresh();
    }
    StateMachine state = fresh ? createEmpty() : restoreNewest(found);
    if (state == null) {
      state = replayFromEmpty(logs);
    }
    long snapshotZxid = state.lastAppliedZxid();
    if (fresh) {
      keys.ignoreAll();
    }
    lastZxid = keys.restore(state, limit, logs);
    if (restored != null) {
      force(restored);
    }
    replay(logs, state);
    if (beginningUnproven) {
      throw noValidSnapshot(logs.get(0));
    }
    checkReached();
    keys.check(state, lastZxid);
    if (restored == null && !fresh) {
      // Later starts need a snapshot.
      createEmpty();
    }
    advanceMark();
    deleteTemporaryFiles(fresh);
    logNames().warnOfOtherFiles(lastZxid);
    warnOfOtherSnapshots();
    state.endReplay();
    if (writtenByZooKeeper && lastZxid > snapshotZxid) {
      writeSnapshotAfterZooKeeper(state);
    }
    return new Recovered(state, lastZxid, snapshotZxid, replayed, fresh, List.copyOf(warnings));
  }

  /**
   * Writes a snapshot, so that later starts don't need these logs, which older releases of Conclave
   * refuse.
   */
  private void writeSnapshotAfterZooKeeper(StateMachine state) {
    SnapshotImage image = state.beginSnapshot();
    try {
      snapshots.write(image, new ReentrantLock());
    } catch (IOException e) {
      image.close();
      warnings.add("Cannot write a snapshot: " + e.getMessage());
    }
  }

  private void warnOfOtherSnapshots() throws IOException {
    for (String name : disk.list(snapshotDirectory)) {
      if (name.startsWith(FileNames.SNAPSHOT_PREFIX) && FileNames.snapshotOf(name) == null) {
        warnings.add("Ignored " + snapshotDirectory.resolve(name) + ": not a snapshot's file name");
      }
    }
  }

  private void checkMayBeFresh() throws IOException {
    SyncedMark m = mark;
    if (m != null && m.zxid() > 0) {
      throw endsTooEarly(0, m.zxid());
    }
    checkNoStrayFiles();
    if (!options.createDatabase() && !disk.exists(initializeFile())) {
      throw new DataDirectoryException(
          "no data in "
              + snapshotDirectory
              + ", and db.autocreate=false prevents an empty start; create the file "
              + initializeFile()
              + " to permit it once");
    }
  }

  /**
   * Refuses to start empty beside files such as {@code log.1.gz}, which may be the server's only
   * data.
   */
  private void checkNoStrayFiles() throws IOException {
    List<Path> stray = Quarantine.files(disk, snapshotDirectory, FileNames.SNAPSHOT_PREFIX);
    stray.addAll(Quarantine.files(disk, snapshotDirectory, FileNames.KEYS_PREFIX));
    stray.addAll(Quarantine.files(disk, logDirectory, FileNames.LOG_PREFIX));
    stray.removeIf(path -> path.toString().endsWith(FileNames.UNFINISHED_SUFFIX));
    if (!stray.isEmpty() && !disk.exists(initializeFile())) {
      throw DamagedException.missing(
          snapshotDirectory,
          -1,
          0,
          "no snapshots and no logs, but files with similar names: "
              + stray
              + ". Restore the data, or create "
              + initializeFile()
              + " to start with an empty database");
    }
  }

  /** Without a valid snapshot, the logs must begin with the first transaction. */
  private StateMachine replayFromEmpty(List<Long> logs) {
    if (logs.isEmpty()) {
      throw new DamagedException(snapshotDirectory, "no valid snapshot found: " + warnings);
    }
    beginningUnproven = !options.trustEmptySnapshot() && logs.get(0) != 1;
    if (beginningUnproven && (int) (long) logs.get(0) != 1) {
      throw noValidSnapshot(logs.get(0));
    }
    warnings.add("No valid snapshot found: replaying the logs from the first transaction");
    return new StateMachine(config, notices);
  }

  private DamagedException noValidSnapshot(long firstLog) {
    return new DamagedException(
        snapshotDirectory,
        "no valid snapshot found, and "
            + FileNames.log(firstLog)
            + " may not be the first log file. Restore the snapshots. If it is the first one,"
            + " set snapshot.trust.empty=true to replay the logs onto an empty tree"
            + (warnings.isEmpty() ? "" : ". Warnings: " + warnings));
  }

  /**
   * Verifies that the logs are complete: the first digest in them must match a tree that began
   * empty. Zxids don't prove it, because every epoch begins with transaction 1.
   */
  private void checkBeginning(LoggedTxn txn, StateMachine state) {
    TxnDigest digest = txn.digest();
    if (digest != null) {
      if (digest.treeDigest() != state.digest()) {
        throw noValidSnapshot(txn.zxid());
      }
      beginningUnproven = false;
    }
  }

  /** Creates an empty state and its snapshot, which later starts need. */
  private StateMachine createEmpty() throws IOException {
    StateMachine empty = new StateMachine(config, notices);
    snapshots.write(empty.beginSnapshot(), new ReentrantLock());
    return empty;
  }

  private Path initializeFile() {
    return options.dataLogDir().resolve(FileNames.INITIALIZE);
  }

  /** Deletes {@code initialize} and unfinished files, after everything is durable. */
  private void deleteTemporaryFiles(boolean fresh) throws IOException {
    if (disk.exists(initializeFile())) {
      disk.delete(initializeFile());
      if (fresh) {
        disk.forceDirectory(options.dataLogDir());
      }
    }
    for (Path directory : List.of(snapshotDirectory, logDirectory)) {
      for (String name : disk.list(directory)) {
        if (name.endsWith(FileNames.UNFINISHED_SUFFIX)) {
          disk.delete(directory.resolve(name));
        }
      }
    }
  }

  /** Loads the newest valid snapshot; null if there is none. */
  private @Nullable StateMachine restoreNewest(List<SnapshotName> found) throws IOException {
    for (SnapshotName snapshot : found) {
      Path path = snapshotDirectory.resolve(snapshot.name());
      Restore restore = StateMachine.restore(config, notices);
      RestoreTarget target = new RestoreTarget(restore);
      try (DiskFile file = disk.openForRead(path)) {
        SnapshotReader.read(file, snapshot.compression(), target);
        if (target.lastZxid() >= 0 && target.lastZxid() < snapshot.zxid()) {
          ignoreMisnamed(snapshot, target.lastZxid());
        } else if (target.digestZxid() <= limit) {
          restored = path;
          return target.finish(snapshot.zxid());
        } else {
          warnings.add(
              "Skipped snapshot "
                  + path
                  + ": it contains changes up to "
                  + Zxid.hex(target.digestZxid()));
        }
      } catch (IOException | MalformedRecordException e) {
        warnings.add(
            "Skipped snapshot " + path + ": " + (e instanceof IOException ? e : e.getMessage()));
        if (!wasComplete(snapshot)) {
          named.remove(snapshot);
        }
      }
    }
    return null;
  }

  private boolean wasComplete(SnapshotName snapshot) {
    try (DiskFile file = disk.openForRead(snapshotDirectory.resolve(snapshot.name()))) {
      return SnapshotReader.wasComplete(file, snapshot.compression());
    } catch (IOException e) {
      // An unreadable file may be complete, so the log must reach its zxid.
      return true;
    }
  }

  /**
   * Renames a snapshot whose name has a later zxid than its content. It would hide the transactions
   * in between.
   */
  private void ignoreMisnamed(SnapshotName snapshot, long zxid) throws IOException {
    Path path = snapshotDirectory.resolve(snapshot.name());
    String to = FileNames.MISNAMED_PREFIX + snapshot.name();
    named.remove(snapshot);
    if (limit == Long.MAX_VALUE) {
      disk.rename(path, path.resolveSibling(to));
      disk.forceDirectory(snapshotDirectory);
    }
    warnings.add(
        "Renamed " + path + " to " + to + ", because its last transaction is " + Zxid.hex(zxid));
  }

  /** Deletes log files that contain no part of an entry. */
  private List<Long> withoutEmpty(List<Long> logs) throws IOException {
    List<Long> left = new ArrayList<>();
    for (long log : logs) {
      Path path = logDirectory.resolve(FileNames.log(log));
      boolean empty;
      try (LogScanner scanner = LogScanner.open(disk, path, options.maxEntryBytes())) {
        empty = scanner.isEmpty();
      }
      if (empty && markOf(log) <= LogFormat.HEADER_LENGTH) {
        disk.delete(path);
        disk.forceDirectory(logDirectory);
        warnings.add("Deleted the empty log file " + path);
      } else {
        left.add(log);
      }
    }
    return left;
  }

  /** The durable length of a log file according to the mark; 0 if the mark is for another file. */
  private long markOf(long firstZxid) {
    SyncedMark m = mark;
    return m != null && m.logZxid() == firstZxid ? m.offset() : 0;
  }

  private void replay(List<Long> logs, StateMachine state) throws IOException {
    int first = 0;
    while (first + 1 < logs.size() && logs.get(first + 1) <= lastZxid + 1) {
      first++;
    }
    long previousZxid = -1;
    for (int i = first; i < logs.size() && beyond == Long.MAX_VALUE; i++) {
      long nextFile = i + 1 < logs.size() ? logs.get(i + 1) : -1;
      if (logs.get(i) > limit) {
        beyond = logs.get(i);
        zxidBeforeBeyond = zxidBefore(beyond);
      } else {
        previousZxid = replayFile(logs.get(i), previousZxid, nextFile, state);
      }
    }
  }

  private long zxidBefore(long firstZxid) throws IOException {
    Path path = logDirectory.resolve(FileNames.log(firstZxid));
    try (LogScanner scanner = LogScanner.open(disk, path, options.maxEntryBytes())) {
      return scanner.hasHeader() ? scanner.zxidBefore() : 0;
    }
  }

  /**
   * Replays one file.
   *
   * @param previousZxid the last zxid of the previous file, or &minus;1
   * @param nextFile the first zxid of the next file, or &minus;1 for the last file
   * @return the last zxid in it
   */
  private long replayFile(long firstZxid, long previousZxid, long nextFile, StateMachine state)
      throws IOException {
    Path path = logDirectory.resolve(FileNames.log(firstZxid));
    long keep;
    long entriesEnd;
    long zxid = previousZxid;
    try (LogScanner scanner = LogScanner.open(disk, path, options.maxEntryBytes())) {
      if (!scanner.hasHeader()) {
        throw DamagedException.missing(
            path, 0, lastZxid, "the log file's header is missing or damaged");
      }
      boolean first = true;
      while (scanner.next()) {
        if (scanner.entryZxid() > limit) {
          beyond = scanner.entryZxid();
          return zxid;
        }
        checkOrder(path, scanner, first, firstZxid, zxid);
        writtenByZooKeeper |= zxid >= 0 && !Zxid.followsStandalone(zxid, scanner.entryZxid());
        first = false;
        zxid = Math.max(zxid, scanner.entryZxid());
        if (scanner.entryZxid() > lastZxid) {
          replayEntry(path, scanner, state);
        }
      }
      keep = end(path, scanner, firstZxid, zxid, nextFile);
      entriesEnd = scanner.position();
    }
    if (limit < Long.MAX_VALUE) {
      return zxid;
    }
    if (nextFile >= 0) {
      force(path);
    } else {
      makeDurable(path, Math.max(markOf(firstZxid), LogFormat.HEADER_LENGTH), entriesEnd, keep);
      reached = new SyncedMark(firstZxid, entriesEnd, zxid);
    }
    return zxid;
  }

  /**
   * Checks the first entry against the file's name, and the order of epochs. Gaps and repeated
   * transactions are permitted here, because a ZooKeeper server that receives a snapshot continues
   * its old log file. {@link #replayEntry} checks for missing transactions.
   */
  private static void checkOrder(
      Path path, LogScanner scanner, boolean first, long firstZxid, long before) {
    long zxid = scanner.entryZxid();
    if (first && zxid != firstZxid) {
      throw new DamagedException(
          path,
          scanner.entryPosition(),
          "the first entry is " + Zxid.hex(zxid) + ", which contradicts the file's name");
    }
    if (before >= 0 && Zxid.epoch(zxid) < Zxid.epoch(before)) {
      throw new DamagedException(
          path,
          scanner.entryPosition(),
          Zxid.hex(zxid) + " follows " + Zxid.hex(before) + ", which is of a later epoch");
    }
  }

  private void replayEntry(Path path, LogScanner scanner, StateMachine state) throws IOException {
    long zxid = scanner.entryZxid();
    if (isGapBefore(zxid, scanner.zxidBefore())) {
      throw DamagedException.missing(
          path,
          scanner.entryPosition(),
          lastZxid,
          "the log continues with "
              + Zxid.hex(zxid)
              + " after "
              + Zxid.hex(lastZxid)
              + ": a log file is missing or truncated");
    }
    LoggedTxn txn;
    try {
      txn =
          LoggedTxn.read(
              new JuteReader(scanner.entryArray(), scanner.entryOffset(), scanner.entryLength()));
    } catch (MalformedRecordException e) {
      // The checksum is valid, so a newer release or a bug wrote this entry.
      throw new DamagedException(
          path, scanner.entryPosition(), "the entry can't be decoded: " + e.getMessage());
    }
    if (zxid != lastZxid + 1 && state.digestMismatches() == 0) {
      unconfirmed.add(new EpochChange(lastZxid, zxid));
    }
    keys.apply(state, txn);
    if (beginningUnproven) {
      checkBeginning(txn, state);
    }
    while (txn.digest() != null && !unconfirmed.isEmpty()) {
      checkEpochChange(unconfirmed.remove(0), path, state);
    }
    lastZxid = zxid;
    replayed++;
  }

  /**
   * ZooKeeper's headers don't show a gap between two epochs. A misnamed file that fits there may be
   * a copy of truncated transactions, so it is part of the log only if the digest differs without
   * it.
   */
  private void checkEpochChange(EpochChange change, Path path, StateMachine state)
      throws IOException {
    if (state.digestMismatches() > 0
        && logNames().hasOtherFileBetween(change.zxidBefore(), change.zxidAfter())) {
      throw DamagedException.missing(
          path,
          -1,
          change.zxidBefore(),
          "the transactions after " + Zxid.hex(change.zxidBefore()) + " are in a misnamed file");
    }
  }

  /**
   * Whether transactions are missing before {@code next}. If it begins an epoch, its zxid doesn't
   * show that; the log file's header or a snapshot in between does, even an unusable one.
   */
  private boolean isGapBefore(long next, long zxidBefore) throws IOException {
    return !Zxid.followsStandalone(lastZxid, next)
        || zxidBefore > lastZxid
        || isSnapshotBefore(next);
  }

  /** Whether a snapshot proves that there were transactions between the last one and this one. */
  private boolean isSnapshotBefore(long next) throws IOException {
    for (SnapshotName snapshot : List.copyOf(named)) {
      if (snapshot.zxid() > lastZxid && snapshot.zxid() < next) {
        long zxid = lastZxidIn(snapshot);
        if (zxid < 0 || zxid >= snapshot.zxid()) {
          return true;
        }
        ignoreMisnamed(snapshot, zxid);
      }
    }
    return false;
  }

  /** The last zxid that the snapshot contains; &minus;1 if it is unreadable or doesn't say. */
  private long lastZxidIn(SnapshotName snapshot) {
    SnapshotCheck check = new SnapshotCheck();
    try (DiskFile file = disk.openForRead(snapshotDirectory.resolve(snapshot.name()))) {
      SnapshotReader.read(file, snapshot.compression(), check);
      return check.lastZxid();
    } catch (IOException | MalformedRecordException unreadable) {
      return -1;
    }
  }

  /**
   * Checks what follows the last entry.
   *
   * @return the length that the file should have: shorter than now if an interrupted write must be
   *     removed
   */
  private long end(Path path, LogScanner scanner, long firstZxid, long zxid, long nextFile)
      throws IOException {
    long position = scanner.position();
    LogScanner.Tail tail = scanner.tail();
    if (nextFile >= 0) {
      // The next file proves that this one is complete if it continues with the next zxid. After an
      // interrupted entry ZooKeeper starts a new file, whose header doesn't name the last
      // transaction.
      writtenByZooKeeper |= tail != LogScanner.Tail.CLEAN;
      if (tail != LogScanner.Tail.CLEAN
          && nextFile != zxid + 1
          && zxidBefore(nextFile) != zxid
          && !isUnfinished(scanner, tail, zxid)) {
        throw damagedEntry(path, position, zxid);
      }
      return scanner.fileLength();
    }
    long acknowledged = markOf(firstZxid);
    if (position < acknowledged) {
      throw damagedEntry(path, position, zxid);
    }
    if (tail == LogScanner.Tail.CLEAN) {
      return scanner.fileLength();
    }
    boolean torn =
        acknowledged > 0
            ? tail == LogScanner.Tail.TORN || !scanner.hasLaterEntry(zxid)
            : isUnfinished(scanner, tail, zxid);
    if (!torn) {
      throw damagedEntry(path, position, zxid);
    }
    warnings.add(
        "Truncated log file "
            + path
            + " at offset "
            + position
            + ": it ended with an entry that was written only partly and never acknowledged");
    return position;
  }

  /** Whether the last entry looks like an interrupted write rather than later damage. */
  private static boolean isUnfinished(LogScanner scanner, LogScanner.Tail tail, long zxid)
      throws IOException {
    return tail == LogScanner.Tail.TORN && !scanner.hasLaterEntry(zxid) && !scanner.wasComplete();
  }

  /**
   * Reports the gap after {@link #lastZxid}, not after this entry: a log file that a snapshot
   * covers is read only if the next one is missing, which may exist under another name.
   */
  private DamagedException damagedEntry(Path path, long position, long lastGood) {
    return DamagedException.missing(
        path, position, lastZxid, "the entry after " + Zxid.hex(lastGood) + " is damaged");
  }

  /**
   * Makes the log's last file durable before clients are served from it. After a killed process, it
   * may be only in the page cache. After a failed sync, the operating system may regard lost pages
   * as written, so that another sync does nothing. So everything after the mark is written again.
   */
  private void makeDurable(Path path, long from, long entriesEnd, long length) throws IOException {
    if (entriesEnd == LogFormat.HEADER_LENGTH) {
      disk.delete(path);
    } else {
      try (DiskFile file = disk.openForWrite(path)) {
        if (length < file.size()) {
          file.truncate(length);
        }
        rewrite(file, from, entriesEnd);
        file.force(true);
      }
    }
    disk.forceDirectory(logDirectory);
  }

  /**
   * Syncs a file that may not be durable yet: ZooKeeper doesn't sync snapshots by default, and with
   * {@code forceSync=no} neither server syncs the log.
   */
  private void force(Path path) throws IOException {
    try (DiskFile file = disk.openForRead(path)) {
      file.force(false);
    }
  }

  private static void rewrite(DiskFile file, long from, long to) throws IOException {
    byte[] bytes = new byte[(int) Math.min(REWRITE_BYTES, Math.max(0, to - from))];
    for (long at = from; at < to; ) {
      int count = FullReads.fully(file, bytes, 0, (int) Math.min(bytes.length, to - at), at);
      file.write(ByteBuffer.wrap(bytes, 0, count), at);
      at += count;
    }
  }

  private void checkReached() {
    SyncedMark m = mark;
    if (m != null && m.zxid() > lastZxid) {
      throw endsTooEarly(lastZxid, m.zxid());
    }
    checkNamesReached(Long.MAX_VALUE);
  }

  /**
   * Updates the mark durably to cover everything that was read, because clients may see it from now
   * on. A killed server's last mark may be only in the page cache. Without a mark, as after
   * ZooKeeper, none is created, and the stricter rules for damage remain.
   */
  private void advanceMark() throws IOException {
    SyncedMark before = mark;
    SyncedMark now = reached;
    if (before == null || now == null || now.zxid() < before.zxid()) {
      return;
    }
    Path path = logDirectory.resolve(FileNames.SYNCED_MARK);
    if (now.equals(before)) {
      try (DiskFile file = disk.openForWrite(path)) {
        file.force(false);
      }
    } else {
      now.replace(disk, path);
    }
  }

  /**
   * Checks that the log reaches the zxid of each snapshot that was once complete, up to {@code
   * upTo}.
   */
  private void checkNamesReached(long upTo) {
    for (SnapshotName snapshot : named) {
      if (snapshot.zxid() > lastZxid && snapshot.zxid() <= upTo) {
        throw DamagedException.missing(
            snapshotDirectory.resolve(snapshot.name()),
            -1,
            lastZxid,
            "the snapshot is unusable, and the log ends before it, at " + Zxid.hex(lastZxid));
      }
    }
  }

  private DamagedException endsTooEarly(long zxid, long acknowledged) {
    return DamagedException.missing(
        logDirectory,
        -1,
        zxid,
        "the log ends at "
            + Zxid.hex(zxid)
            + ", but writes up to "
            + Zxid.hex(acknowledged)
            + " were acknowledged. Log files are missing or truncated. Restore them. To start anyway"
            + " and LOSE the writes after "
            + Zxid.hex(zxid)
            + ", delete "
            + logDirectory.resolve(FileNames.SYNCED_MARK));
  }
}
