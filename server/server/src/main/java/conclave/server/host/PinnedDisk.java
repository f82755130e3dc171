package conclave.server.host;

import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.ForwardingDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Changes nothing in a directory that has replaced the one that this server has locked. An operator
 * may move restored data in before the old server has stopped, whose next snapshot would undo the
 * restore. Thread-safe.
 */
public final class PinnedDisk extends ForwardingDisk {
  /** An open file below each directory keeps its number from changing or being reused. */
  private final Map<Path, Object> fileKeys = new ConcurrentHashMap<>();

  private final Disk disk;

  public PinnedDisk(Disk disk) {
    super(disk);
    this.disk = disk;
  }

  /** Remembers which directory has this name. A simulated disk has none. */
  public void pin(Path directory) throws IOException {
    Object key = fileKey(directory);
    if (key != null) {
      fileKeys.put(directory, key);
    }
  }

  private static @Nullable Object fileKey(Path directory) throws IOException {
    try {
      return Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  private Path checked(Path file) throws IOException {
    for (Map.Entry<Path, Object> pinned : fileKeys.entrySet()) {
      if (file.startsWith(pinned.getKey()) && !pinned.getValue().equals(fileKey(pinned.getKey()))) {
        throw new IOException(
            pinned.getKey()
                + " was deleted or replaced while this server was running; restart the server");
      }
    }
    return file;
  }

  @Override
  public Lock lock(Path path) throws IOException {
    pin(Objects.requireNonNull(path.getParent()));
    return super.lock(path);
  }

  @Override
  public DiskFile create(Path path) throws IOException {
    return super.create(checked(path));
  }

  @Override
  public DiskFile openForWrite(Path path) throws IOException {
    return super.openForWrite(checked(path));
  }

  @Override
  public void link(Path from, Path to) throws IOException {
    disk.link(checked(from), to);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    super.rename(checked(from), to);
  }

  @Override
  public void delete(Path path) throws IOException {
    super.delete(checked(path));
  }
}
