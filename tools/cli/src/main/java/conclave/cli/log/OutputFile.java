package conclave.cli.log;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code *.out} of a server that zkServer.sh has started. It has a limit, and is opened
 * again after logrotate has moved it. Thread-safe.
 */
final class OutputFile extends OutputStream {
  /** zkServer.sh has the same limit. */
  static final long MAX_BYTES = 128 << 20;

  private static final long CHECK_INTERVAL_NANOS = 100_000_000;

  private final Path path;
  private final long maxBytes;
  private final LongSupplier clockNanos;
  private OutputStream file;
  private @Nullable Object fileKey;
  private long checkedNanos;

  /**
   * @param inherited is used until the file can be opened
   */
  OutputFile(Path path, OutputStream inherited, long maxBytes, LongSupplier clockNanos) {
    this.path = path;
    this.file = inherited;
    this.maxBytes = maxBytes;
    this.clockNanos = clockNanos;
    this.checkedNanos = clockNanos.getAsLong() - CHECK_INTERVAL_NANOS;
  }

  @Override
  public void write(int oneByte) throws IOException {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
    if (clockNanos.getAsLong() - checkedNanos >= CHECK_INTERVAL_NANOS) {
      checkedNanos = clockNanos.getAsLong();
      try {
        check();
      } catch (IOException retriedLater) {
        // The open file still takes lines, for example while no descriptor is left.
      }
    }
    file.write(bytes, offset, length);
  }

  private void check() throws IOException {
    if (fileKey == null || Files.notExists(path) || !Objects.equals(fileKey, currentKey())) {
      OutputStream opened = new FileOutputStream(path.toFile(), true);
      if (fileKey != null) {
        file.close();
      }
      file = opened;
      fileKey = currentKey();
    }
    if (Files.size(path) > maxBytes) {
      // A copy, because the JVM writes its last words to the descriptor that it has inherited.
      try {
        Files.copy(path, Path.of(path + ".old"), StandardCopyOption.REPLACE_EXISTING);
      } finally {
        new FileOutputStream(path.toFile()).close();
      }
    }
  }

  private Object currentKey() throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
  }
}
