package conclave.storage.recovery;

import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.ForwardingDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A disk that records changes instead of making them, and shows their result to readers. {@link
 * #commit} makes them in the recorded order, with the recorded syncs; from then on every call goes
 * directly to the disk. So a start can try repairs, and leave all files as they were if it is
 * refused.
 *
 * <p>Before the commit, new files are kept in memory and must be small, and existing files can only
 * be truncated. For one thread.
 */
final class DeferredDisk extends ForwardingDisk {
  private final Disk disk;
  private final List<Step<Disk>> steps = new ArrayList<>();

  /** The files that differ from those on the disk. */
  private final Map<Path, Content> changed = new TreeMap<>();

  private final Set<Path> deleted = new HashSet<>();
  private final Set<Path> newDirectories = new HashSet<>();
  private boolean committed;

  private interface Step<T> {
    void run(T target) throws IOException;
  }

  private interface Opener {
    DiskFile open(Disk disk) throws IOException;
  }

  private sealed interface Content {}

  /** The beginning of a file on the disk. */
  private record Stored(Path path, long mostBytes) implements Content {}

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Written(byte[] bytes) implements Content {}

  DeferredDisk(Disk disk) {
    super(disk);
    this.disk = disk;
  }

  /** Makes the recorded changes. If it fails, the disk has a beginning of them. */
  void commit() throws IOException {
    List<Step<Disk>> recorded = List.copyOf(steps);
    committed = true;
    steps.clear();
    changed.clear();
    deleted.clear();
    newDirectories.clear();
    for (Step<Disk> step : recorded) {
      step.run(disk);
    }
  }

  /** Deletes a file at once, unless a recorded change needs it. Returns whether it did. */
  boolean deleteAhead(Path path) throws IOException {
    if (changed.containsKey(path)) {
      return false;
    }
    disk.delete(path);
    return true;
  }

  /** The name that a file has on the disk, without the recorded renames. */
  Path storedAs(Path path) {
    return changed.get(path) instanceof Stored stored ? stored.path() : path;
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return changed.containsKey(path)
        || newDirectories.contains(path)
        || (!deleted.contains(path) && disk.exists(path));
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    List<String> names =
        new ArrayList<>(newDirectories.contains(directory) ? List.of() : disk.list(directory));
    names.removeIf(name ->
        deleted.contains(directory.resolve(name)) || changed.containsKey(directory.resolve(name)));
    for (Path path : changed.keySet()) {
      if (directory.equals(path.getParent())) {
        names.add(path.getFileName().toString());
      }
    }
    return names;
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    if (!committed && !exists(directory)) {
      newDirectories.add(directory);
    }
    perform(target -> target.createDirectories(directory));
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    if (!committed) {
      Content content = content(from);
      remove(from);
      changed.put(to, content);
    }
    perform(target -> target.rename(from, to));
  }

  @Override
  public void copy(Path from, Path to) throws IOException {
    if (!committed) {
      changed.put(to, content(from));
    }
    perform(target -> target.copy(from, to));
  }

  @Override
  public void delete(Path path) throws IOException {
    if (!committed) {
      content(path);
      remove(path);
    }
    perform(target -> target.delete(path));
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    perform(target -> target.forceDirectory(directory));
  }

  @Override
  public DiskFile create(Path path) throws IOException {
    if (committed) {
      return disk.create(path);
    }
    if (exists(path)) {
      throw new FileAlreadyExistsException(path.toString());
    }
    changed.put(path, new Written(new byte[0]));
    return new RecordingFile(path, target -> target.create(path));
  }

  @Override
  public DiskFile openForWrite(Path path) throws IOException {
    if (committed) {
      return disk.openForWrite(path);
    }
    changed.put(path, content(path));
    return new RecordingFile(path, target -> target.openForWrite(path));
  }

  @Override
  public DiskFile openForRead(Path path) throws IOException {
    if (!changed.containsKey(path) && !deleted.contains(path)) {
      return disk.openForRead(path);
    }
    return content(path) instanceof Stored stored
        ? new Prefix(disk.openForRead(stored.path()), stored.mostBytes())
        : new RecordingFile(path, target -> target.openForRead(path));
  }

  @Override
  public long inode(Path path) throws IOException {
    return changed.get(path) instanceof Written ? -1 : disk.inode(storedAs(path));
  }

  private void perform(Step<Disk> step) throws IOException {
    if (committed) {
      step.run(disk);
    } else {
      steps.add(step);
    }
  }

  private Content content(Path path) throws IOException {
    if (!exists(path)) {
      throw new NoSuchFileException(path.toString());
    }
    return changed.getOrDefault(path, new Stored(path, Long.MAX_VALUE));
  }

  private void remove(Path path) {
    changed.remove(path);
    deleted.add(path);
  }

  /** Records the changes of one file as one step, at the position of its opening. */
  private final class RecordingFile implements DiskFile {
    private final Path path;
    private final List<Step<DiskFile>> changes = new ArrayList<>();

    RecordingFile(Path path, Opener opener) {
      this.path = path;
      steps.add(target -> {
        try (DiskFile file = opener.open(target)) {
          for (Step<DiskFile> change : changes) {
            change.run(file);
          }
        }
      });
    }

    @Override
    public long size() throws IOException {
      if (content(path) instanceof Written written) {
        return written.bytes().length;
      }
      try (DiskFile file = openForRead(path)) {
        return file.size();
      }
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      if (!(content(path) instanceof Written written)) {
        try (DiskFile file = openForRead(path)) {
          return file.read(into, position);
        }
      }
      if (position >= written.bytes().length) {
        return -1;
      }
      int count = (int) Math.min(into.remaining(), written.bytes().length - position);
      into.put(written.bytes(), (int) position, count);
      return count;
    }

    @Override
    public void write(ByteBuffer from, long position) throws IOException {
      if (!(content(path) instanceof Written written)) {
        throw new IllegalStateException("overwritten before the commit: path=" + path);
      }
      byte[] piece = new byte[from.remaining()];
      from.get(piece);
      int end = Math.toIntExact(position + piece.length);
      byte[] bytes = Arrays.copyOf(written.bytes(), Math.max(written.bytes().length, end));
      System.arraycopy(piece, 0, bytes, (int) position, piece.length);
      changed.put(path, new Written(bytes));
      changes.add(file -> file.write(ByteBuffer.wrap(piece), position));
    }

    @Override
    public void truncate(long size) throws IOException {
      long left = Math.min(size, size());
      changed.put(
          path,
          content(path) instanceof Written written
              ? new Written(Arrays.copyOf(written.bytes(), (int) left))
              : new Stored(storedAs(path), left));
      changes.add(file -> file.truncate(size));
    }

    @Override
    public void force(boolean metadata) {
      changes.add(file -> file.force(metadata));
    }

    @Override
    public void close() {}
  }

  /** The first bytes of a file. */
  private static final class Prefix extends ForwardingDisk.File {
    private final long mostBytes;

    Prefix(DiskFile file, long mostBytes) {
      super(file);
      this.mostBytes = mostBytes;
    }

    @Override
    public long size() throws IOException {
      return Math.min(super.size(), mostBytes);
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      if (position >= mostBytes) {
        return -1;
      }
      int limit = into.limit();
      into.limit(into.position() + (int) Math.min(into.remaining(), mostBytes - position));
      try {
        return super.read(into, position);
      } finally {
        into.limit(limit);
      }
    }
  }
}
