package conclave.etcd.snapshot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.etcd.snapshot.BoltWriter.Entry;
import conclave.etcd.values.WireValues;
import conclave.keyspace.KeyValue;
import conclave.keyspace.Keyspace;
import conclave.keyspace.Lease;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotFileTest {
  @TempDir private Path directory;

  private static Keyspace keyspace(int keys) {
    Random random = new Random(keys);
    List<KeyValue> kvs = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      byte[] value = new byte[random.nextInt(i % 100 == 99 ? 100_000 : 500)];
      random.nextBytes(value);
      kvs.add(
          new KeyValue(
              ByteBuffer.allocate(4).putInt(i).array(),
              value,
              2,
              2 + random.nextInt(50),
              3,
              i % 3 - 1));
    }
    return Keyspace.of(99, kvs, List.of(new Lease(-1, 60), new Lease(1, 5)), Keyspace.EMPTY.auth());
  }

  private static byte[] write(Keyspace keyspace) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new EtcdSnapshotWriter(keyspace)
        .forEachRemaining(reply -> out.writeBytes(reply.getBlob().toByteArray()));
    return out.toByteArray();
  }

  private static byte[] write(Map<String, List<Entry>> buckets) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new BoltWriter(new TreeMap<>(buckets)).parts().forEachRemaining(out::writeBytes);
    return out.toByteArray();
  }

  private EtcdSnapshotReader.Contents read(byte[] file) throws IOException {
    return EtcdSnapshotReader.read(Files.write(directory.resolve("etcd.db"), file), null);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 30, 5_000})
  void fileHasTheKeyspace(int keys) throws IOException {
    Keyspace written = keyspace(keys);
    EtcdSnapshotReader.Contents read = read(write(written));
    assertThat(read.keyspace().digest()).isEqualTo(written.digest());
    assertThat(read.keyspace().revision()).isEqualTo(99);
    assertThat(read.warnings()).isEmpty();
  }

  @Test
  void damagedOrTruncatedFileIsRefused() {
    byte[] file = write(keyspace(30));
    for (int at = 0; at < file.length - 32; at += 1_024) {
      byte[] damaged = file.clone();
      damaged[at + 25]++;
      for (byte[] bad : List.of(damaged, Arrays.copyOf(file, at), Arrays.copyOf(file, at + 32))) {
        assertThatThrownBy(() -> read(bad)).isInstanceOf(InvalidSnapshotException.class);
      }
    }
  }

  @Test
  @Tag("full")
  void damageWithoutAChecksumCausesNoOtherFailure() throws IOException {
    byte[] file = write(keyspace(30));
    Random random = new Random(1);
    int refused = 0;
    for (int i = 0; i < 500; i++) {
      byte[] damaged = Arrays.copyOf(file, file.length - 32);
      damaged[random.nextInt(damaged.length / 4_096) * 4_096 + random.nextInt(80)] =
          (byte) random.nextInt();
      try {
        assertThat(read(damaged).warnings().get(0)).contains("no checksum");
      } catch (InvalidSnapshotException expected) {
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(100);
  }

  @Test
  void bumpedRevisionAndAMissingLeaseOfALaterVersionAreRead() throws IOException {
    byte[] put =
        WireValues.message(new KeyValue(new byte[] {1}, new byte[0], 2, 2, 1, 7)).toByteArray();
    EtcdSnapshotReader.Contents read =
        read(
            write(
                Map.of(
                    "key",
                        List.of(
                            new Entry(EtcdSchema.revision(2, 0), put),
                            new Entry(EtcdSchema.revision(1_002, 0), new byte[0])),
                    "meta",
                        List.of(
                            new Entry(
                                "storageVersion".getBytes(UTF_8), "3.6.0".getBytes(UTF_8))))));
    assertThat(read.keyspace().revision()).isEqualTo(1_002);
    assertThat(read.keyspace().keyList()).extracting(KeyValue::lease).containsExactly(0L);
    assertThat(read.warnings())
        .hasSize(2)
        .anyMatch(warning -> warning.contains("lease is missing"));
  }

  @Test
  void databaseOfAnotherProgramIsRefused() {
    assertThatThrownBy(() -> read(write(Map.of("logs", List.of()))))
        .hasMessageContaining("another program");
  }

  @Test
  void compressedFilesAreRead() throws IOException {
    Path gzip = directory.resolve("etcd.db.gz");
    Path zip = directory.resolve("etcd.zip");
    try (var first = new GZIPOutputStream(Files.newOutputStream(gzip));
        var second = new ZipOutputStream(Files.newOutputStream(zip))) {
      first.write(write(keyspace(30)));
      second.putNextEntry(new ZipEntry("backup/"));
      second.putNextEntry(new ZipEntry("backup/etcd.db"));
      second.write(write(keyspace(30)));
    }
    for (Path file : List.of(gzip, zip)) {
      assertThat(EtcdSnapshotReader.recognises(file)).isTrue();
      assertThat(EtcdSnapshotReader.read(file, null).keyspace().digest())
          .isEqualTo(keyspace(30).digest());
      assertThatThrownBy(() -> read(Arrays.copyOf(Files.readAllBytes(file), 2_000)))
          .isInstanceOf(InvalidSnapshotException.class);
    }
  }

  @Test
  void zipFileWithADamagedNameIsRefused() throws IOException {
    Path file = directory.resolve("etcd.zip");
    try (var zip = new ZipOutputStream(Files.newOutputStream(file))) {
      zip.putNextEntry(new ZipEntry("etcd.db"));
    }
    byte[] damaged = Files.readAllBytes(file);
    damaged[new String(damaged, ISO_8859_1).indexOf("etcd.db")] = (byte) 0xff;

    assertThat(EtcdSnapshotReader.recognises(Files.write(file, damaged))).isFalse();
    assertThatThrownBy(() -> read(damaged)).isInstanceOf(InvalidSnapshotException.class);
  }

  /** Otherwise the time to read a file could grow with the square of its size. */
  @Test
  void repeatedReferencesToALargePageAreRefused() {
    List<Entry> entries = new ArrayList<>();
    for (int value : List.of(10 * BoltWriter.PAGE_BYTES, BoltWriter.PAGE_BYTES, 0)) {
      entries.add(new Entry(EtcdSchema.revision(entries.size(), 0), new byte[value]));
    }
    byte[] file = write(Map.of("key", entries, "meta", List.of()));
    ByteBuffer pages = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
    // The large leaf is page 2. It loses its entry, and becomes every child of the branch.
    pages.putShort(2 * BoltWriter.PAGE_BYTES + 10, (short) 0);
    int branch = file.length - 3 * BoltWriter.PAGE_BYTES;
    for (int child = 0; child < entries.size(); child++) {
      pages.putLong(branch + BoltFormat.HEADER_BYTES + child * BoltFormat.ELEMENT_BYTES + 8, 2);
    }

    assertThatThrownBy(() -> read(file)).hasMessage("a reference to a page is damaged");
  }
}
