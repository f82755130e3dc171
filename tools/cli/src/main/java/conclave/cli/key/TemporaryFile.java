package conclave.cli.key;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/** Bytes that are written once and can be read repeatedly. No exit leaves the file behind. */
final class TemporaryFile implements AutoCloseable {
  private final FileChannel file;

  TemporaryFile() throws IOException {
    file =
        FileChannel.open(
            Files.createTempFile("conclave-", ".tmp"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  void append(byte[] bytes) {
    try {
      Channels.newOutputStream(file).write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void append(InputStream content) throws IOException {
    content.transferTo(Channels.newOutputStream(file));
  }

  /** Reads from the beginning. Closing the stream keeps the file. */
  InputStream open() throws IOException {
    return new FilterInputStream(Channels.newInputStream(file.position(0))) {
      @Override
      public void close() {}
    };
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
