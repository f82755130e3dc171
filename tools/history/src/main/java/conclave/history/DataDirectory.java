package conclave.history;

import conclave.admin.text.Moment;
import conclave.history.HistoryException.Kind;
import conclave.protocol.Zxid;
import conclave.state.Notices;
import conclave.state.StateMachine;
import conclave.storage.Compression;
import conclave.storage.DamagedException;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.directory.ServerPaths;
import conclave.storage.log.LogTail;
import conclave.storage.replay.Replayer;
import conclave.storage.replay.TimeSearch;
import conclave.storage.replay.Timeline;
import conclave.storage.snapshot.LogHold;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;

/** The files of a server of Conclave or ZooKeeper, which may be running. Only reads. */
public final class DataDirectory implements Archive {
  private static final String VERSION = "version-2";
  private static final int LONGEST_ENTRY_BYTES = 64 << 20;

  /** A running server may roll or purge a file while it is read. */
  private static final int ATTEMPTS = 3;

  private final Replayer replayer;
  private final Timeline timeline;
  private final StorageOptions options;

  private DataDirectory(StorageOptions options) {
    this.options = options;
    replayer = new Replayer(new RealDisk(), options, STATE_CONFIG, Notices.NONE);
    timeline = new Timeline(new RealDisk(), options);
  }

  /** Opens the directories that contain {@code version-2}, or these directories themselves. */
  public static DataDirectory open(Path dataDir, Path dataLogDir) throws HistoryException {
    try {
      DataDirectory files =
          new DataDirectory(
              new StorageOptions(
                  top(dataDir),
                  top(dataLogDir),
                  false,
                  false,
                  false,
                  true,
                  0,
                  LONGEST_ENTRY_BYTES,
                  Compression.NONE,
                  true,
                  true));
      if (files.timeline.snapshotZxids().isEmpty()) {
        throw new HistoryException(
            Kind.REFUSED, dataDir + " has no snapshot. Name the server's dataDir.");
      }
      if (!files.timeline.hasLog() && !files.timeline.hasLogMark()) {
        throw new HistoryException(
            Kind.REFUSED,
            dataLogDir
                + " has no transaction log. Name the server's dataLogDir with --log-dir,"
                + " or wait for its first write.");
      }
      return files;
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Returns the directory that contains {@code version-2}. */
  private static Path top(Path directory) throws IOException {
    Path top = ServerPaths.dataDirectory(directory);
    // Unlike Files.exists, this distinguishes a missing directory from a forbidden one.
    Files.readAttributes(top, BasicFileAttributes.class);
    Files.readAttributes(top.resolve(VERSION), BasicFileAttributes.class);
    return top;
  }

  @Override
  public StateMachine stateAt(Moment moment) throws HistoryException {
    return pastAt(moment).state();
  }

  @Override
  public Past pastAt(Moment moment) throws HistoryException {
    for (int attempt = 1; ; attempt++) {
      try {
        return moment instanceof Moment.AtTime at
            ? read(at.time().toInstant().toEpochMilli())
            : new Past(read(moment), OptionalLong.empty());
      } catch (IOException | DamagedException e) {
        if (attempt == ATTEMPTS) {
          throw failure(e);
        }
      }
    }
  }

  private Past read(long timeMs) throws IOException {
    TimeSearch.Found place = replayer.findTime(timeMs, System.currentTimeMillis());
    return new Past(replayer.upToTime(place).state(), OptionalLong.of(place.last().timeMs()));
  }

  private StateMachine read(Moment moment) throws IOException, HistoryException {
    if (moment instanceof Moment.AtZxid at) {
      StateMachine state = replayer.upToZxid(at.zxid()).state();
      if (state.lastAppliedZxid() < at.zxid() && lastZxid() < at.zxid()) {
        throw new HistoryException(
            Kind.REFUSED,
            "The log ends at %s, before %s."
                .formatted(Zxid.hex(state.lastAppliedZxid()), Zxid.hex(at.zxid())));
      }
      return state;
    }
    return replayer.upToZxid(lastZxid()).state();
  }

  /** Whether a member of an ensemble has used the files. */
  public boolean wasMember() {
    return Files.exists(options.dataDir().resolve(VERSION).resolve("currentEpoch"));
  }

  /** Adds a reader of this directory to a hold; the caller closes it. */
  public LogHold.Reader newReader(LogHold hold) {
    return hold.newReader(options);
  }

  /** Returns a reader of the transactions after a zxid. */
  public LogTail tail(long afterZxid) {
    return new LogTail(new RealDisk(), options, afterZxid);
  }

  /**
   * Returns the first exact state of the newest intact snapshot.
   *
   * @throws IOException if there is none
   */
  public StateMachine newestSnapshot() throws IOException {
    List<Long> snapshots = timeline.snapshotZxids();
    DamagedException damage = null;
    for (int i = snapshots.size() - 1; i >= 0; i--) {
      try {
        return exactState(snapshots.get(i));
      } catch (DamagedException e) {
        damage = e;
      }
    }
    throw new IOException(
        damage == null ? options.dataDir() + " has no snapshot" : damage.getMessage(), damage);
  }

  private StateMachine exactState(long snapshotZxid) throws IOException {
    return replayer.upToZxid(timeline.firstExactZxid(snapshotZxid, STATE_CONFIG)).state();
  }

  /**
   * Checks that the log has every acknowledged transaction since the newest snapshot.
   *
   * @throws DamagedException if it hasn't
   */
  public void checkLog() throws IOException {
    lastZxid();
  }

  private long lastZxid() throws IOException {
    long newest = timeline.snapshotZxids().stream().reduce(0L, Math::max);
    return timeline.readAfter(newest, txn -> {});
  }

  /** Begins with the oldest usable snapshot, and after a gap continues with the next one. */
  @Override
  public void replay(Listener listener) throws HistoryException {
    try {
      NavigableSet<Long> snapshots = new TreeSet<>(timeline.snapshotZxids());
      Exception damage = null;
      StateMachine previous = null;
      for (Long snapshot = snapshots.pollFirst();
          snapshot != null;
          snapshot = snapshots.higher(snapshot)) {
        if (previous != null && snapshot < previous.lastAppliedZxid()) {
          continue;
        }
        try {
          StateMachine state = exactState(snapshot);
          previous = state;
          listener.beginsAfter(state.lastAppliedZxid());
          timeline.readAfter(state.lastAppliedZxid(), txn -> listener.apply(txn, state));
          return;
        } catch (DamagedException | NoSuchFileException e) {
          // A purge that overtakes this reader leaves a gap, too.
          damage = e;
          snapshots.addAll(timeline.snapshotZxids());
        }
      }
      throw failure(damage == null ? new NoSuchFileException("snapshot.*") : damage);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static HistoryException failure(Exception e) {
    if (e instanceof DamagedException) {
      return new HistoryException(Kind.REFUSED, e.getMessage() + ".", e);
    }
    String reason =
        e instanceof NoSuchFileException
            ? " does not exist."
            : e instanceof AccessDeniedException
                ? " can't be accessed by this user; run the command as the server's user."
                : ": the files can't be read; try again.";
    return new HistoryException(Kind.UNAVAILABLE, e.getMessage() + reason, e);
  }
}
