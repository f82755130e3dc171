package conclave.storage.replay;

import conclave.protocol.Zxid;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.storage.DamagedException;
import conclave.storage.Disk;
import conclave.storage.StorageOptions;
import conclave.storage.log.LogScanner;
import java.io.IOException;
import java.time.Instant;

/**
 * Computes a state from a server's snapshots, key files and log: the latest one, or the one at a
 * zxid or a time. It only reads, takes no lock, and repairs nothing. The files must not change
 * meanwhile.
 *
 * <p>Each method throws a {@link DamagedException} if a transaction of the state is missing or
 * damaged. {@link conclave.storage.recovery.Recovery} decides what a server's start does about
 * that.
 */
public final class Replayer {
  /** Later than every transaction. */
  private static final long END_OF_LOG = Long.MAX_VALUE;

  private final Disk disk;
  private final StorageOptions options;
  private final StateConfig config;
  private final Notices notices;

  public Replayer(Disk disk, StorageOptions options, StateConfig config, Notices notices) {
    this.disk = disk;
    this.options = options;
    this.config = config;
    this.notices = notices;
  }

  /** Returns the state after the last transaction in the log. */
  public Recovered toEnd() throws IOException {
    return toEnd(inventory()).result();
  }

  public Replay toEnd(Inventory files) throws IOException {
    Replay replay = new Replay(disk, options, files, END_OF_LOG, config, notices);
    replay.run();
    return replay;
  }

  /**
   * Returns the state after {@code zxid}, or after the last transaction before it. Needs a snapshot
   * that isn't later.
   */
  public Recovered upToZxid(long zxid) throws IOException {
    return upTo(inventory(), zxid);
  }

  /**
   * Finds the last transaction until a time. Snapshots have no time, so the log must begin at or
   * before it.
   *
   * @param timeMs milliseconds since 1970
   * @param nowMs this machine's clock
   */
  public TimeSearch.Found findTime(long timeMs, long nowMs) throws IOException {
    TimeSearch search = new TimeSearch(timeMs, nowMs);
    for (long log : inventory().logs()) {
      try (LogScanner scanner =
          LogScanner.open(disk, options.logFile(log), options.maxEntryBytes())) {
        while (scanner.next()) {
          search.add(scanner.entryZxid(), scanner.entryTimeMs());
        }
      }
    }
    TimeSearch.Result result = search.result();
    if (result instanceof TimeSearch.Found found) {
      return found;
    }
    throw notInLog(
        timeMs,
        result instanceof TimeSearch.Ambiguous ambiguous
            ? ambiguous.reason()
            : "no transaction in the log is that old");
  }

  /** Returns the state at a result of {@link #findTime}, unless the log has a gap there. */
  public Recovered upToTime(TimeSearch.Found place) throws IOException {
    long last = place.last().zxid();
    Recovered found = upTo(inventory(), place.nextZxid() - 1);
    if (found.lastZxid() != last) {
      throw new DamagedException(
          options.logDirectory(),
          "the state at that time is unknown: the log has a gap after " + Zxid.hex(last));
    }
    return found;
  }

  private Recovered upTo(Inventory files, long zxid) throws IOException {
    if (files.snapshots().stream().allMatch(snapshot -> snapshot.zxid() > zxid)) {
      throw new DamagedException(
          options.snapshotDirectory(), "all snapshots are later than " + Zxid.hex(zxid));
    }
    Replay replay = new Replay(disk, options, files, zxid, config, notices);
    if (replay.snapshot() == null) {
      throw new DamagedException(
          options.snapshotDirectory(), "no valid snapshot found: " + replay.result().warnings());
    }
    replay.run();
    return replay.result();
  }

  private DamagedException notInLog(long timeMs, String why) {
    return new DamagedException(
        options.logDirectory(),
        "the state at " + Instant.ofEpochMilli(timeMs) + " is unknown: " + why);
  }

  private Inventory inventory() throws IOException {
    return Inventory.read(disk, options);
  }
}
