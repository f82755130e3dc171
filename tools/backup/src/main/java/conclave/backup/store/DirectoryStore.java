package conclave.backup.store;

import conclave.admin.files.PrivateFiles;
import conclave.storage.RealDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A directory, local or mounted. Only the creation of the first small file creates it, so that a
 * lost mount doesn't fill the disk below.
 */
public final class DirectoryStore implements ObjectStore {
  /** A file lock belongs to the whole process, so its threads take turns. */
  private static final Object PROCESS_LOCK = new Object();

  private static final Pattern NO_SPACE = Pattern.compile("No space left|quota exceeded");
  private static final long LEAST_FREE_BYTES = 1 << 20;

  private final Path root;
  private final RealDisk disk = new RealDisk();

  public DirectoryStore(Path root) {
    this.root = root.toAbsolutePath();
  }

  @Override
  public void put(String name, Path file) throws IOException {
    Path folder = parent(root.resolve(name));
    if (!Files.isDirectory(folder) && isUnmounted()) {
      throw new NoSuchFileException(root.toString());
    }
    try (InputStream in = Files.newInputStream(file)) {
      if (!Files.isDirectory(folder)) {
        PrivateFiles.createDirectories(folder);
        inheritOwner(folder);
        disk.forceDirectory(root);
      }
      write(name, in);
    } catch (IOException e) {
      throw ofWrite(name, e);
    }
  }

  /** A mount point stays as an empty directory. */
  private boolean isUnmounted() {
    String[] entries = root.toFile().list();
    return entries == null || entries.length == 0;
  }

  /** Java has no error numbers, and the system may translate its messages. */
  private IOException ofWrite(String name, IOException e) {
    boolean isFull = NO_SPACE.matcher(String.valueOf(e.getMessage())).find();
    if (!isFull && !(e instanceof AccessDeniedException || e instanceof NoSuchFileException)) {
      try {
        FileStore volume = Files.getFileStore(root);
        isFull = volume.getTotalSpace() > 0 && volume.getUsableSpace() < LEAST_FREE_BYTES;
      } catch (IOException unknown) {
        e.addSuppressed(unknown);
      }
    }
    return isFull ? new FullStoreException(this, name, e) : e;
  }

  private IOException ofRead(String name, IOException e) {
    if (e instanceof ClosedByInterruptException) {
      return e;
    }
    String reason =
        e instanceof AccessDeniedException
            ? "this user has no permission"
            : String.valueOf(
                e instanceof FileSystemException named ? named.getReason() : e.getMessage());
    return isUnmounted() && !(e instanceof AccessDeniedException)
        ? new UnreachableStoreException(this, reason, e)
        : new UnreadableFileException(name, reason, e);
  }

  private void write(String name, InputStream content) throws IOException {
    Path unfinished = root.resolve(name + ".tmp");
    try {
      try (FileChannel out = PrivateFiles.create(unfinished)) {
        content.transferTo(Channels.newOutputStream(out));
        inheritOwner(unfinished);
        out.force(true);
      }
      disk.rename(unfinished, root.resolve(name));
    } finally {
      Files.deleteIfExists(unfinished);
    }
    disk.forceDirectory(parent(unfinished));
  }

  /** A command that root runs must not lock the service's user out of its repository. */
  private void inheritOwner(Path path) throws IOException {
    var view =
        Files.getFileAttributeView(path, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    if (view != null && view.getOwner().getName().equals("root")) {
      try {
        view.setOwner(Files.getOwner(root));
      } catch (FileSystemException notPermitted) {
        // Some mounts have fixed owners.
      }
    }
  }

  private static Path parent(Path path) {
    return Objects.requireNonNull(path.getParent());
  }

  @Override
  public @Nullable InputStream open(String name, long offset) throws IOException {
    try {
      return new Content(name, FileChannel.open(root.resolve(name)), offset);
    } catch (NoSuchFileException e) {
      if (name.contains("/") && isUnmounted()) {
        throw new UnreachableStoreException(this, "the directory is missing or empty", e);
      }
      return null;
    } catch (IOException e) {
      throw ofRead(name, e);
    }
  }

  @Override
  public @Nullable Version read(String name) throws IOException {
    try (InputStream in = open(name, 0)) {
      return in == null ? null : new Version(in.readAllBytes(), "");
    }
  }

  @Override
  public boolean replace(String name, @Nullable Version expected, byte[] bytes) throws IOException {
    if (expected == null && !Files.isDirectory(root)) {
      PrivateFiles.createDirectories(root);
      disk.forceDirectory(parent(root));
    }
    Path lockFile = root.resolve(name + ".lock");
    synchronized (PROCESS_LOCK) {
      try (FileChannel lock = PrivateFiles.create(lockFile)) {
        inheritOwner(lockFile);
        lock.lock();
        Version found = read(name);
        if (!Arrays.equals(
            found == null ? null : found.bytes(), expected == null ? null : expected.bytes())) {
          return false;
        }
        write(name, new ByteArrayInputStream(bytes));
        return true;
      } catch (UnreachableStoreException | UnreadableFileException e) {
        throw e;
      } catch (IOException e) {
        throw ofWrite(name, e);
      }
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(root.resolve(name));
  }

  @Override
  public List<Listed> list(String folderPrefix) throws IOException {
    List<Listed> files = new ArrayList<>();
    for (Path folder : entries(root, folderPrefix + "*")) {
      for (Path file : entries(folder, "*")) {
        try {
          long modifiedMs = Files.getLastModifiedTime(file).toMillis();
          files.add(new Listed(folder.getFileName() + "/" + file.getFileName(), modifiedMs));
        } catch (NoSuchFileException deleted) {
          // Another process has just deleted the file.
        } catch (IOException unreadable) {
          files.add(new Listed(folder.getFileName() + "/" + file.getFileName(), Long.MAX_VALUE));
        }
      }
    }
    return files;
  }

  /** Fails for a directory that exists but can't be read, so that it never counts as empty. */
  private static List<Path> entries(Path directory, String glob) throws IOException {
    List<Path> entries = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory, glob)) {
      stream.forEach(entries::add);
    } catch (NoSuchFileException | NotDirectoryException none) {
      return List.of();
    } catch (DirectoryIteratorException e) {
      throw new IOException(directory + " can't be listed: " + e.getMessage(), e);
    }
    return entries;
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return root.toString();
  }

  private final class Content extends Download {
    private final String name;
    private final FileChannel file;
    private long offset;

    Content(String name, FileChannel file, long offset) {
      this.name = name;
      this.file = file;
      this.offset = offset;
    }

    @Override
    int readSome(byte[] bytes, int from, int count) throws IOException {
      try {
        int found = file.read(ByteBuffer.wrap(bytes, from, count), offset);
        offset += Math.max(found, 0);
        return found;
      } catch (IOException e) {
        throw ofRead(name, e);
      }
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
