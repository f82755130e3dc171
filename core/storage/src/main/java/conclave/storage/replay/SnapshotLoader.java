package conclave.storage.replay;

import conclave.protocol.MalformedRecordException;
import conclave.protocol.Paths;
import conclave.protocol.Zxid;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.FileNames.SnapshotName;
import conclave.storage.StorageFailedException;
import conclave.storage.snapshot.ParallelRestore;
import conclave.storage.snapshot.RestoreTarget;
import conclave.storage.snapshot.SnapshotCheck;
import conclave.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Loads the snapshot that a {@link Replayer} begins with, and knows which transactions the other
 * snapshots prove to have existed. Only reads.
 */
public final class SnapshotLoader {
  private final Disk disk;
  private final Path directory;
  private final List<String> warnings;

  /** The snapshots that were once complete, newest first. */
  private final List<SnapshotName> proofs;

  private final List<Misnamed> misnamed = new ArrayList<>();

  /** A snapshot that was loaded. */
  record Loaded(Path path, StateMachine state) {}

  /** A snapshot whose name is later than its content. It would hide the transactions between. */
  public record Misnamed(Path path, long lastZxid) {}

  SnapshotLoader(Disk disk, Path directory, List<SnapshotName> snapshots, List<String> warnings) {
    this.disk = disk;
    this.directory = directory;
    this.proofs = new ArrayList<>(snapshots);
    this.warnings = warnings;
  }

  /** Loads the newest valid snapshot without changes after {@code limit}; null if there is none. */
  @Nullable Loaded loadNewest(long limit, StateConfig config, Notices notices) {
    for (SnapshotName snapshot : List.copyOf(proofs)) {
      StateMachine state = snapshot.zxid() > limit ? null : load(snapshot, limit, config, notices);
      if (state != null) {
        return new Loaded(path(snapshot), state);
      }
    }
    return null;
  }

  private @Nullable StateMachine load(
      SnapshotName snapshot, long limit, StateConfig config, Notices notices) {
    RestoreTarget target = new RestoreTarget(ParallelRestore.of(config, notices));
    try (DiskFile file = disk.openForRead(path(snapshot))) {
      SnapshotReader.read(file, snapshot.compression(), target);
      if (isMisnamed(snapshot, target.lastZxid())) {
        ignore(snapshot, target.lastZxid());
      } else if (target.digestZxid() > limit) {
        skip(snapshot, "it contains changes up to " + Zxid.hex(target.digestZxid()));
      } else {
        StateMachine state = target.finish(snapshot.zxid());
        if (state.keys().exist() || state.keys().isConsistent()) {
          return state;
        }
        skip(snapshot, "it has keys of the etcd API, but no znode " + Paths.KEYS);
      }
    } catch (IOException | MalformedRecordException e) {
      StorageFailedException.throwIfOutOfDescriptors(path(snapshot), e);
      skip(snapshot, String.valueOf(e instanceof IOException ? e : e.getMessage()));
      if (!wasComplete(snapshot)) {
        proofs.remove(snapshot);
      }
    }
    return null;
  }

  /** The newest snapshot that proves a transaction between these two, usable or not; or null. */
  @Nullable Path proofBetween(long after, long before) {
    for (SnapshotName snapshot : List.copyOf(proofs)) {
      if (snapshot.zxid() > after && snapshot.zxid() < before) {
        long lastZxid = lastZxidIn(snapshot);
        if (!isMisnamed(snapshot, lastZxid)) {
          return path(snapshot);
        }
        ignore(snapshot, lastZxid);
      }
    }
    return null;
  }

  /** The misnamed snapshots that were found so far. */
  List<Misnamed> misnamed() {
    return List.copyOf(misnamed);
  }

  private static boolean isMisnamed(SnapshotName snapshot, long lastZxid) {
    return lastZxid >= 0 && lastZxid < snapshot.zxid();
  }

  private void ignore(SnapshotName snapshot, long lastZxid) {
    proofs.remove(snapshot);
    misnamed.add(new Misnamed(path(snapshot), lastZxid));
  }

  private void skip(SnapshotName snapshot, String why) {
    warnings.add("Skipped snapshot " + path(snapshot) + ": " + why);
  }

  private boolean wasComplete(SnapshotName snapshot) {
    try (DiskFile file = disk.openForRead(path(snapshot))) {
      return SnapshotReader.wasComplete(file, snapshot.compression());
    } catch (IOException e) {
      // An unreadable file may be complete, so the log must reach its zxid.
      return true;
    }
  }

  /** The last zxid that the snapshot contains; &minus;1 if it is unreadable or doesn't say. */
  private long lastZxidIn(SnapshotName snapshot) {
    SnapshotCheck check = new SnapshotCheck();
    try (DiskFile file = disk.openForRead(path(snapshot))) {
      SnapshotReader.read(file, snapshot.compression(), check);
      return check.lastZxid();
    } catch (IOException | MalformedRecordException unreadable) {
      return -1;
    }
  }

  private Path path(SnapshotName snapshot) {
    return directory.resolve(snapshot.name());
  }
}
