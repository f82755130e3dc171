package conclave.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Named files in a directory, a bucket or a container. A write is atomic, and durable when it
 * returns. Names have at most one slash. Thread-safe; {@code toString} returns the location.
 *
 * <p>Every call may throw an {@link UnreachableStoreException}, a read an {@link
 * UnreadableFileException}, and a write a {@link FullStoreException}. Only the reader of a file's
 * content can tell that it is damaged.
 */
public interface ObjectStore extends AutoCloseable {
  /**
   * A file in a listing.
   *
   * @param modifiedMs by the store's clock; {@code Long.MAX_VALUE} if unknown
   */
  record Listed(String name, long modifiedMs) {}

  /**
   * A small file that may be replaced.
   *
   * @param tag changes with the content
   */
  record Version(byte[] bytes, String tag) {}

  /**
   * Stores a copy of a local file. A name always gets the same content, so the call may be
   * repeated.
   */
  void put(String name, Path file) throws IOException;

  /** Opens a file at an offset; returns null if it is missing. */
  @Nullable InputStream open(String name, long offset) throws IOException;

  /** Reads a small file; returns null if it is missing. */
  @Nullable Version read(String name) throws IOException;

  /**
   * Replaces a small file, unless another process has replaced it.
   *
   * @param expected null if the file must be missing
   * @return false if the file isn't as expected, possibly because of a retry of this very write
   */
  boolean replace(String name, @Nullable Version expected, byte[] bytes) throws IOException;

  /** Deletes a file if it exists. */
  void delete(String name) throws IOException;

  /** Lists the files in the folders whose names begin with a prefix. */
  List<Listed> list(String folderPrefix) throws IOException;

  /** Whether an empty listing means that the files are gone, and not that a disk isn't mounted. */
  default boolean provesAbsence() {
    return false;
  }

  @Override
  void close();
}
