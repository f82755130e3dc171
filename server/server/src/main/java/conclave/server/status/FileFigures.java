package conclave.server.status;

import conclave.server.admin.DaemonThreads;
import conclave.server.admin.ServerView.SnapshotFile;
import conclave.server.admin.ServerView.Space;
import conclave.storage.directory.KeptDirectories;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads the data directories for monitoring, which must also answer while a disk hangs. A caller
 * waits for a short time, and then gets the previous result. Thread-safe; not for event loops.
 */
public final class FileFigures {
  private static final long MAX_WAIT_MS = 500;
  private static final SnapshotFile NO_SNAPSHOT = new SnapshotFile(-1, -1);

  private final Executor reader = DaemonThreads.onDemand("conclave-files");
  private final Map<String, Object> results = new ConcurrentHashMap<>();
  private CompletableFuture<?> reading = CompletableFuture.completedFuture(null);

  long sizeBytes(Path directory) {
    return read("size " + directory, () -> sizeOf(directory), 0L);
  }

  Space space(Path directory) {
    File file = directory.toFile();
    return read(
        "space " + directory,
        () -> new Space(file.getUsableSpace(), file.getTotalSpace()),
        Space.UNKNOWN);
  }

  List<Path> kept(Path dataDir, Path logDir) {
    return read("kept", () -> KeptDirectories.in(dataDir, logDir), List.of());
  }

  SnapshotFile lastSnapshot(Path dataDir) {
    return read("snapshot", () -> lastSnapshotIn(dataDir), NO_SNAPSHOT);
  }

  /** Doesn't wait at all while an earlier read is overdue. */
  @SuppressWarnings("unchecked") // each name has one type
  public synchronized <T> T read(String name, Supplier<T> figure, T unknown) {
    if (reading.isDone()) {
      reading = CompletableFuture.runAsync(() -> results.put(name, figure.get()), reader);
      reading
          .handle((result, failure) -> true)
          .completeOnTimeout(false, MAX_WAIT_MS, TimeUnit.MILLISECONDS)
          .join();
    }
    return (T) results.getOrDefault(name, unknown);
  }

  /** The total size of a directory's files; files that vanish meanwhile count as 0. */
  private static long sizeOf(Path directory) {
    File[] files = directory.resolve("version-2").toFile().listFiles();
    return files == null ? 0 : Stream.of(files).mapToLong(File::length).sum();
  }

  private static SnapshotFile lastSnapshotIn(Path dataDir) {
    SnapshotFile last = NO_SNAPSHOT;
    Path directory = dataDir.resolve("version-2");
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "snapshot.*")) {
      for (Path file : files) {
        long zxid = SnapshotFile.zxidOf(file);
        if (zxid > last.zxid()) {
          last = new SnapshotFile(zxid, Files.getLastModifiedTime(file).to(TimeUnit.SECONDS));
        }
      }
    } catch (IOException e) {
      // The file was purged meanwhile; the previous result applies.
      return last;
    }
    return last;
  }
}
