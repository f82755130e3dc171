package conclave.etcd.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;

/**
 * Opens a file that a backup job may have compressed by gzip, or as the first file of a ZIP
 * archive.
 */
final class PackedFile {
  private static final int GZIP = 0x1f8b;
  private static final int ZIP = 0x504b;

  private PackedFile() {}

  private static int magic(Path path) throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      return in.read() << 8 | in.read();
    }
  }

  private static InputStream unpacked(InputStream in, int magic) throws IOException {
    if (magic != ZIP) {
      return magic == GZIP ? new GZIPInputStream(in) : in;
    }
    ZipInputStream zip = new ZipInputStream(in, StandardCharsets.ISO_8859_1);
    try {
      ZipEntry entry = zip.getNextEntry();
      while (entry != null && entry.isDirectory()) {
        entry = zip.getNextEntry();
      }
    } catch (IllegalArgumentException e) {
      // The JDK may throw this for a name that claims to be UTF-8 and isn't.
      throw new ZipException("invalid name of an entry: " + e.getMessage());
    }
    return zip;
  }

  /** Returns the first bytes of the content. */
  static byte[] head(Path path, int length) throws IOException {
    try (InputStream file = Files.newInputStream(path);
        InputStream in = unpacked(file, magic(path))) {
      return in.readNBytes(length);
    }
  }

  /** Opens the content. Compressed content goes to a private temporary file until it is closed. */
  static FileChannel open(Path path) throws IOException {
    int magic = magic(path);
    if (magic != GZIP && magic != ZIP) {
      return FileChannel.open(path);
    }
    FileChannel copy =
        FileChannel.open(
            Files.createTempFile("conclave-etcd", ".db"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    try (InputStream file = Files.newInputStream(path);
        InputStream in = unpacked(file, magic)) {
      in.transferTo(Channels.newOutputStream(copy));
      return copy;
    } catch (IOException e) {
      copy.close();
      throw e;
    }
  }
}
