package conclave.launch.container;

import conclave.launch.LaunchException;
import conclave.server.ExitCode;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds the data that another image has left below a root, so that no server starts beside it. */
record DataFolders(Path root) {
  /** Where the files are if a volume is mounted one or two levels from its usual place. */
  private static final List<String> NEARBY =
      List.of("", "data", "log", "zookeeper", "zookeeper/data", "..", "../dataLog");

  /** Returns the image whose folders have data, preferring the given one. */
  Image inUse(Image preferred) throws IOException {
    List<Image> used = new ArrayList<>();
    for (Image image : Image.values()) {
      if (hasData(root.resolve(image.dataDir))) {
        used.add(image);
      }
    }
    return used.size() == 1 ? used.get(0) : preferred;
  }

  /** Refuses folders without snapshots, or without logs, if another known folder has some. */
  void refuseEmptyBesideData(Path dataDir, Path logDir) throws LaunchException, IOException {
    refuse(dataDir, "snapshot.*", "snapshots", "ZOO_DATA_DIR");
    refuse(logDir, "log.*", "transaction logs", "ZOO_DATA_LOG_DIR");
  }

  private void refuse(Path chosen, String glob, String what, String variable)
      throws LaunchException, IOException {
    if (has(chosen, glob)) {
      return;
    }
    for (Path other : candidates(chosen)) {
      if (has(other, glob)) {
        throw new LaunchException(
            ExitCode.DATA_DIRECTORY,
            "%s has no %s, but %s has. Set %s=%s to use them, or unmount that folder to start without them."
                .formatted(chosen, what, other, variable, other));
      }
    }
  }

  private List<Path> candidates(Path chosen) {
    Stream<Path> usual =
        Stream.of(Image.values())
            .flatMap(image -> Stream.of(image.dataDir, image.logDir))
            .filter(Objects::nonNull)
            .map(root::resolve);
    return Stream.concat(usual, Stream.of(chosen))
        .flatMap(folder -> NEARBY.stream().map(folder::resolve))
        .map(Path::normalize)
        .distinct()
        .toList();
  }

  static boolean hasData(Path folder) throws IOException {
    return has(folder, "{snapshot,log}.*");
  }

  /** Fails for a folder that this user can't read, because it may have data. */
  private static boolean has(Path folder, String glob) throws IOException {
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(folder.resolve("version-2"), glob)) {
      return files.iterator().hasNext();
    } catch (NoSuchFileException | NotDirectoryException e) {
      return false;
    }
  }

  /** Refuses a volume that another user has written, and names that user. */
  static void requireWritable(Path folder) throws LaunchException, IOException {
    for (Path each : List.of(folder, folder.resolve("version-2"))) {
      if (Files.exists(each) && !Files.isWritable(each)) {
        throw new LaunchException(
            ExitCode.DATA_DIRECTORY,
            "%s isn't writable. Mount a volume there, and run the container as its owner (uid %s), or change the owner, or set fsGroup."
                .formatted(each, Files.getAttribute(each, "unix:uid")));
      }
    }
  }
}
