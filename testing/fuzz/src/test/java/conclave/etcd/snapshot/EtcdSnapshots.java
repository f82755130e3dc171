package conclave.etcd.snapshot;

import conclave.fuzz.KeySamples;
import conclave.fuzz.Samples;
import conclave.fuzz.Target;
import conclave.keyspace.Keyspace;
import conclave.keyspace.Limits;
import conclave.keyspace.Request;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A snapshot of etcd. After a zero, the input has the file's pages, each as a length and the bytes
 * before its trailing zeros. The target pads them and repairs their checksums. After any other
 * byte, the input is the file itself.
 */
public final class EtcdSnapshots implements Target {
  private static final int PAGE_BYTES = 4096;
  private static final int MAX_PAGES = 24;

  @Override
  public List<byte[]> seeds() throws IOException {
    // Its keys need a branch page and an overflow page.
    Keyspace large = KeySamples.KEYSPACE;
    for (String key : List.of("x", "y")) {
      Request put = Request.Put.of(Samples.bytes(key), new byte[PAGE_BYTES]);
      large = large.evaluate(put, Limits.DEFAULT, 1000).next();
    }
    List<byte[]> seeds = new ArrayList<>();
    for (Keyspace keyspace : List.of(Keyspace.EMPTY, KeySamples.KEYSPACE, large)) {
      seeds.add(Samples.tagged(0, trimmed(file(keyspace))));
    }
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream gzip = new GZIPOutputStream(packed)) {
      gzip.write(file(KeySamples.KEYSPACE));
    }
    seeds.add(Samples.tagged(1, packed.toByteArray()));
    packed.reset();
    try (ZipOutputStream zip = new ZipOutputStream(packed)) {
      zip.putNextEntry(new ZipEntry("db"));
      zip.write(file(KeySamples.KEYSPACE));
    }
    seeds.add(Samples.tagged(1, packed.toByteArray()));
    return seeds;
  }

  private static byte[] file(Keyspace keyspace) {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    new EtcdSnapshotWriter(keyspace)
        .forEachRemaining(part -> file.writeBytes(part.getBlob().toByteArray()));
    return file.toByteArray();
  }

  private static byte[] trimmed(byte[] file) {
    ByteBuffer pages = ByteBuffer.allocate(2 * file.length);
    for (int at = 0; at + PAGE_BYTES <= file.length; at += PAGE_BYTES) {
      int length = PAGE_BYTES;
      while (length > 0 && file[at + length - 1] == 0) {
        length--;
      }
      pages.putShort((short) length).put(file, at, length);
    }
    return Arrays.copyOf(pages.array(), pages.position());
  }

  /** The file has no SHA-256 at its end, like a member's own database. */
  private static byte[] padded(ByteBuffer pages) {
    byte[] file = new byte[MAX_PAGES * PAGE_BYTES];
    int at = 0;
    for (; at < file.length && pages.remaining() >= Short.BYTES; at += PAGE_BYTES) {
      int length = Math.min(pages.getShort() & 0xffff, PAGE_BYTES);
      pages.get(file, at, Math.min(length, pages.remaining()));
    }
    for (int page = 0; page < 2; page++) {
      ByteBuffer meta = ByteBuffer.wrap(file).slice(page * PAGE_BYTES, PAGE_BYTES);
      meta.order(ByteOrder.LITTLE_ENDIAN)
          .putLong(BoltFormat.CHECKSUM_AT, BoltFormat.checksum(meta));
    }
    return Arrays.copyOf(file, at);
  }

  @Override
  public boolean accepts(byte[] input) throws IOException {
    if (input.length == 0) {
      return false;
    }
    byte[] bytes = Arrays.copyOfRange(input, 1, input.length);
    Path path = Files.createTempFile("snapshot", ".db");
    try {
      Files.write(path, input[0] == 0 ? padded(ByteBuffer.wrap(bytes)) : bytes);
      EtcdSnapshotReader.recognises(path);
      EtcdSnapshotReader.read(path, null);
      return true;
    } catch (InvalidSnapshotException refusal) {
      return false;
    } finally {
      Files.delete(path);
    }
  }
}
