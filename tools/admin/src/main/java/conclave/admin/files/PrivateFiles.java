package conclave.admin.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.UUID;

/** Creates files and directories that only their owner can access. */
public final class PrivateFiles {
  private static final String FILE_MODE = "rw-------";

  private PrivateFiles() {}

  /** Creates a directory and its missing parents. */
  public static void createDirectories(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory, mode(directory, "rwx------"));
    }
  }

  /** Opens a file, which is private if the options create it. */
  public static FileChannel open(Path file, OpenOption... options) throws IOException {
    return FileChannel.open(file, Set.of(options), mode(file, FILE_MODE));
  }

  /** Opens a file for writing, and creates or empties it. Refuses a symbolic link. */
  public static FileChannel create(Path file) throws IOException {
    return open(file, CREATE, TRUNCATE_EXISTING, WRITE, NOFOLLOW_LINKS);
  }

  /** Creates and syncs a file with its directories, and fails if the file exists. */
  public static void create(Path file, String text) throws IOException {
    createDirectories(file.toAbsolutePath().resolveSibling(""));
    try (FileChannel out = open(file, CREATE_NEW, WRITE)) {
      Channels.newOutputStream(out).write(text.getBytes(UTF_8));
      out.force(true);
    }
  }

  /** Replaces a file atomically, and keeps its owner, since a running server may read it. */
  public static void replace(Path file, String text) throws IOException {
    Path next = file.resolveSibling("." + UUID.randomUUID());
    try {
      create(next, text);
      if (Files.exists(file)) {
        PosixFileAttributes old = Files.readAttributes(file, PosixFileAttributes.class);
        PosixFileAttributeView view =
            Files.getFileAttributeView(next, PosixFileAttributeView.class);
        view.setOwner(old.owner());
        view.setGroup(old.group());
        view.setPermissions(old.permissions());
      }
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(next);
    }
  }

  /**
   * Writes a command's output. An existing file is replaced by a new one, so that a process that
   * has the old file open can't read the new text. Devices and pipes are written to directly.
   */
  public static void write(Path path, InputStream content) throws IOException {
    Path file = Files.exists(path) ? path.toRealPath() : path;
    if (Files.isRegularFile(file) && hasModes(file)) {
      deleteOrRestrict(file);
    }
    try (OutputStream out =
        Channels.newOutputStream(open(file, CREATE, TRUNCATE_EXISTING, WRITE))) {
      content.transferTo(out);
    }
  }

  private static void deleteOrRestrict(Path file) throws IOException {
    if (!Files.isWritable(file)) {
      throw new AccessDeniedException(file.toString());
    }
    try {
      Files.delete(file);
    } catch (IOException e) {
      // The directory is read-only, or the file is a mount point.
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(FILE_MODE));
    }
  }

  private static boolean hasModes(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  private static FileAttribute<?>[] mode(Path path, String permissions) {
    return hasModes(path)
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }
}
