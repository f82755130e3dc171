package conclave.backup.store;

import conclave.server.Version;
import conclave.storage.RealDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A directory, local or mounted. Only the creation of the first small file creates it, so that a
 * lost mount doesn't fill the disk below.
 */
public final class DirectoryStore implements ObjectStore {
  /** A file lock belongs to the whole process, so its threads take turns. */
  private static final Object PROCESS_LOCK = new Object();

  private final Path root;
  private final RealDisk disk = new RealDisk();

  public DirectoryStore(Path root) {
    this.root = root.toAbsolutePath();
  }

  @Override
  public void put(String name, Path file) throws IOException {
    Path folder = parent(root.resolve(name));
    if (!Files.isDirectory(folder)) {
      // A mount point stays as an empty directory.
      if (!Files.isDirectory(root) || disk.list(root).isEmpty()) {
        throw new NoSuchFileException(root.toString());
      }
      PrivateFiles.createDirectories(folder);
      inheritOwner(folder);
      disk.forceDirectory(root);
    }
    try (InputStream in = Files.newInputStream(file)) {
      write(name, in);
    }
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
      return Channels.newInputStream(FileChannel.open(root.resolve(name)).position(offset));
    } catch (NoSuchFileException e) {
      return null;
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
    if (Files.isDirectory(root)) {
      try (DirectoryStream<Path> folders = Files.newDirectoryStream(root, folderPrefix + "*")) {
        for (Path folder : folders) {
          for (String name : Files.isDirectory(folder) ? disk.list(folder) : List.<String>of()) {
            // The time is 0 if another process has just deleted the file.
            long modifiedMs = folder.resolve(name).toFile().lastModified();
            if (modifiedMs != 0 || Files.exists(folder.resolve(name))) {
              files.add(new Listed(folder.getFileName() + "/" + name, modifiedMs));
            }
          }
        }
      }
    }
    return files;
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return root.toString();
  }
}
