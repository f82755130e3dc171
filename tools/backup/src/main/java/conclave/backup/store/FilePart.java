package conclave.backup.store;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A range of a local file that one request uploads.
 *
 * @param number begins with 1
 */
record FilePart(Path file, int number, long offset, long bytes) {
  static final long USUAL_BYTES = 16 << 20;

  /** S3's limit; Azure's is higher. */
  private static final int MOST_PARTS = 10_000;

  private static final int BUFFER_BYTES = 256 << 10;

  static FilePart whole(Path file) throws IOException {
    return new FilePart(file, 1, 0, Files.size(file));
  }

  /** Divides a file. All parts but the last have the same size, which some stores demand. */
  static List<FilePart> split(Path file, long fileBytes) {
    long partBytes = Math.max(USUAL_BYTES, (fileBytes + MOST_PARTS - 1) / MOST_PARTS);
    List<FilePart> parts = new ArrayList<>();
    for (long offset = 0; offset < fileBytes; offset += partBytes) {
      parts.add(
          new FilePart(file, parts.size() + 1, offset, Math.min(partBytes, fileBytes - offset)));
    }
    return parts;
  }

  /** Returns the value for the header {@code Content-MD5}. */
  String md5() throws IOException {
    return Md5Utils.md5AsBase64(open());
  }

  /** The stream holds no open file, because HTTP clients don't close it after every failure. */
  InputStream open() {
    return new BufferedInputStream(
        new Download() {
          private long doneBytes;

          @Override
          int readSome(byte[] buffer, int from, int count) throws IOException {
            int wanted = (int) Math.min(count, bytes - doneBytes);
            if (wanted == 0) {
              return -1;
            }
            try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
              in.seek(offset + doneBytes);
              in.readFully(buffer, from, wanted);
            }
            doneBytes += wanted;
            return wanted;
          }
        },
        BUFFER_BYTES);
  }
}
