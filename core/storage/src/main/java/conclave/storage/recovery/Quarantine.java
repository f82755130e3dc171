package conclave.storage.recovery;

import conclave.storage.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Moves unusable files to a directory {@code damaged-<number>} beside {@code version-2}, where an
 * operator can examine them. Never deletes anything. Each start that needs one uses a new number.
 */
final class Quarantine {
  private static final String PREFIX = "damaged-";

  private final Disk disk;
  private final List<String> warnings;
  private final String name;

  /**
   * @param directories that files may be moved from
   * @param warnings receives a warning for each file
   */
  Quarantine(Disk disk, List<Path> directories, List<String> warnings) throws IOException {
    this.disk = disk;
    this.warnings = warnings;
    this.name = unusedName(disk, directories, PREFIX);
  }

  /** Returns the prefix with the first number that no sibling of these directories has. */
  static String unusedName(Disk disk, List<Path> directories, String prefix) throws IOException {
    int number = 1;
    while (isTaken(disk, directories, prefix + number)) {
      number++;
    }
    return prefix + number;
  }

  private static boolean isTaken(Disk disk, List<Path> directories, String candidate)
      throws IOException {
    for (Path directory : directories) {
      if (disk.exists(directory.resolveSibling(candidate))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Moves the files that exist; durable when this returns.
   *
   * @return whether any existed
   */
  boolean put(List<Path> files) throws IOException {
    Set<Path> left = new LinkedHashSet<>();
    for (Path file : files) {
      if (disk.exists(file)) {
        move(file);
        left.add(parent(file));
      }
    }
    for (Path directory : left) {
      disk.forceDirectory(directory.resolveSibling(name));
      disk.forceDirectory(directory);
    }
    return !left.isEmpty();
  }

  /** Copies a file; the copy is durable when this returns. */
  void copy(Path file) throws IOException {
    Path target = target(file);
    disk.copy(file, target);
    disk.forceDirectory(parent(target));
    warnings.add("Copied " + file + " to " + target + " before truncating its damaged end");
  }

  private void move(Path file) throws IOException {
    Path target = target(file);
    disk.rename(file, target);
    warnings.add("Moved " + file + " to " + target);
  }

  /** An unused path in the directory for damaged files, which is created if missing. */
  private Path target(Path file) throws IOException {
    Path to = parent(file).resolveSibling(name);
    if (!disk.exists(to)) {
      disk.createDirectories(to);
      disk.forceDirectory(parent(to));
    }
    Path target = to.resolve(file.getFileName());
    for (int i = 2; disk.exists(target); i++) {
      target = to.resolve(file.getFileName() + "." + i);
    }
    return target;
  }

  private static Path parent(Path path) {
    return Objects.requireNonNull(path.getParent());
  }

  /** The files in a directory whose names start with one of the prefixes. */
  static List<Path> files(Disk disk, Path directory, String... prefixes) throws IOException {
    List<Path> found = new ArrayList<>();
    for (String file : disk.list(directory)) {
      for (String prefix : prefixes) {
        if (file.startsWith(prefix)) {
          found.add(directory.resolve(file));
          break;
        }
      }
    }
    found.sort(null);
    return found;
  }
}
