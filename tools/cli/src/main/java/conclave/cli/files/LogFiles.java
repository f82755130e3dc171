package conclave.cli.files;

import conclave.storage.directory.ServerPaths;
import conclave.storage.log.LogFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Expands arguments to log files: a file stands for itself, a directory for all log files in it.
 */
final class LogFiles {
  private LogFiles() {}

  /**
   * Returns the log files.
   *
   * @param arguments files, data directories, or their {@code version-2} subdirectories
   */
  static List<Path> of(List<Path> arguments) throws IOException {
    List<Path> files = new ArrayList<>();
    for (Path argument : arguments) {
      if (Files.isDirectory(argument)) {
        files.addAll(in(argument));
      } else {
        files.add(argument);
      }
    }
    return files;
  }

  /** Returns the log files of a directory, sorted by their first transaction. */
  private static List<Path> in(Path directory) throws IOException {
    Path logs = ServerPaths.filesIn(directory);
    try (Stream<Path> entries = Files.list(logs)) {
      List<Path> files =
          entries
              .filter(file -> LogFile.zxidInName(file) >= 0)
              .sorted(Comparator.comparingLong(LogFile::zxidInName))
              .toList();
      if (files.isEmpty()) {
        throw new NoSuchFileException(logs.resolve("log.*").toString());
      }
      return files;
    }
  }
}
