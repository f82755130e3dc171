package conclave.server.host;

import conclave.protocol.ShellWords;
import conclave.server.config.ServerConfig;
import conclave.storage.DataDirectoryException;
import conclave.storage.RealDisk;
import conclave.storage.snapshot.Snapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Recognises that a server has failed for lack of disk space, and says what frees some. */
public final class FullDisk {
  /** Twice the step by which the log grows. */
  private static final long FULL_BELOW_BYTES = 2 << 20;

  private FullDisk() {}

  /** Returns the sentences for the operator; empty if the failure has another cause. */
  public static Optional<String> advice(ServerConfig config, Throwable failure) {
    Path data = config.directories().dataDir().toAbsolutePath().normalize();
    Path log = config.directories().dataLogDir().toAbsolutePath().normalize();
    if (!isCause(failure, List.of(data, log))) {
      return Optional.empty();
    }
    int retained = config.purge().snapRetainCount();
    boolean isPurging = config.purge().intervalHours() > 0;
    if (!mayHaveOldFiles(data, log, retained)) {
      return Optional.of(
          "The disk is full, and no snapshot or log is old enough to be purged. Enlarge the disk, or move the data to a larger one; don't delete log files by hand."
              + (isPurging ? "" : " Then set autopurge.purgeInterval=1."));
    }
    if (isPurging) {
      return Optional.of(
          "The disk is full. Each start first purges all but %s snapshots (autopurge.snapRetainCount). If that frees too little, enlarge the disk; don't delete log files by hand."
              .formatted(retained));
    }
    String directories =
        Stream.of(log, data).distinct().map(ShellWords::quoted).collect(Collectors.joining(" "));
    return Optional.of(
        "The disk is full. To delete old snapshots and logs, set autopurge.purgeInterval=1, or run `conclave purge %s -n %s`. Then start the server again."
            .formatted(directories, retained));
  }

  private static boolean mayHaveOldFiles(Path data, Path log, int retained) {
    try {
      return Snapshots.at(new RealDisk(), data, log).mayHaveOldFiles(retained);
    } catch (IOException | DataDirectoryException purgeWouldFailToo) {
      return false;
    }
  }

  /** Java reports no error number, and the system's message depends on the locale. */
  private static boolean isCause(Throwable failure, List<Path> directories) {
    boolean isFull =
        directories.stream().anyMatch(each -> new RealDisk().usableBytes(each) < FULL_BELOW_BYTES);
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .filter(IOException.class::isInstance)
        .anyMatch(
            cause -> isFull || cause.toString().matches("(?is).*(no space left|quota exceeded).*"));
  }
}
