package conclave.storage.snapshot;

import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.MalformedRecordException;
import conclave.storage.Compression;
import conclave.storage.DiskFile;
import conclave.storage.DiskStreams;
import conclave.storage.FullReads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPInputStream;

/** Reads a snapshot into a {@link SnapshotTarget} and verifies all checksums. */
public final class SnapshotReader {
  private static final int MOST_ACL_ENTRIES = 1 << 20;

  private final CheckedInput in;

  private SnapshotReader(CheckedInput in) {
    this.in = in;
  }

  /**
   * Reads the whole file. If it fails, the target has received a part.
   *
   * @throws MalformedRecordException if the snapshot is incomplete or damaged
   * @throws IOException if it can't be read
   */
  public static void read(DiskFile file, Compression compression, SnapshotTarget into)
      throws IOException {
    read(file, compression, Long.MAX_VALUE, into);
  }

  /** Reads an untrusted file, with a limit for its uncompressed size. */
  static void read(DiskFile file, Compression compression, long mostBytes, SnapshotTarget into)
      throws IOException {
    CheckedInput in;
    try {
      long expected = compression == Compression.NONE ? file.size() + 1 : Long.MAX_VALUE;
      in =
          new CheckedInput(
              new BoundedInput(unpack(DiskStreams.input(file), compression), mostBytes), expected);
    } catch (IOException e) {
      throw new MalformedRecordException("cannot decompress: " + e.getMessage());
    }
    try {
      new SnapshotReader(in).readAll(into);
    } catch (MalformedRecordException e) {
      throw new MalformedRecordException("at offset " + in.offset() + ": " + e.getMessage());
    }
  }

  /**
   * Whether a damaged snapshot was once complete. ZooKeeper writes snapshots directly under their
   * final names, so a killed server leaves a truncated file, and a power cut one with zeros.
   */
  public static boolean wasComplete(DiskFile file, Compression compression) throws IOException {
    if (compression == Compression.NONE) {
      byte[] end = new byte[5];
      return file.size() > SnapshotFormat.SEAL_LENGTH
          && FullReads.fully(file, end, 0, end.length, file.size() - end.length) == end.length
          && Arrays.equals(end, new byte[] {0, 0, 0, 1, '/'});
    }
    InputStream packed = DiskStreams.input(file);
    boolean begun = false;
    try {
      InputStream unpacked = unpack(packed, compression);
      begun = true;
      unpacked.transferTo(OutputStream.nullOutputStream());
      return true;
    } catch (IOException | MalformedRecordException e) {
      return begun && packed.read() >= 0;
    }
  }

  static InputStream unpack(InputStream packed, Compression compression) throws IOException {
    return switch (compression) {
      case NONE -> packed;
      case GZIP -> new GZIPInputStream(packed, 64 << 10);
      case SNAPPY -> new SnappyChunks(packed);
    };
  }

  private void readAll(SnapshotTarget into) throws IOException {
    int magic = in.readInt();
    int version = in.readInt();
    in.readLong();
    if (magic != SnapshotFormat.MAGIC || version != SnapshotFormat.VERSION) {
      throw new MalformedRecordException("magic=" + magic + " version=" + version);
    }
    readSessions(into);
    readAcls(into);
    while (!into.ended()) {
      in.give(into::nodes);
    }
    readSeal();
    readKeys(into);
    readTrailers(into);
    if (!in.atEnd()) {
      throw new MalformedRecordException("unexpected data after the last checksum");
    }
  }

  private void readSessions(SnapshotTarget into) throws IOException {
    for (int left = readCount(); left > 0; left--) {
      long id = in.readLong();
      into.session(id, in.readInt());
    }
  }

  private void readAcls(SnapshotTarget into) throws IOException {
    for (int left = readCount(); left > 0; left--) {
      long index = in.readLong();
      into.acl(index, readAcl());
    }
  }

  private List<Acl> readAcl() throws IOException {
    int count = readCount();
    if (count > MOST_ACL_ENTRIES) {
      throw new MalformedRecordException("invalid ACL count=" + count);
    }
    List<Acl> acl = new ArrayList<>(Math.min(count, 16));
    for (int i = 0; i < count; i++) {
      int perms = in.readInt();
      String scheme = in.readString();
      acl.add(new Acl(perms, new Id(scheme, in.readString())));
    }
    return acl;
  }

  /** Only downloaded snapshots contain the keys; a server has them in files of their own. */
  private void readKeys(SnapshotTarget into) throws IOException {
    if (in.isNext(KeyStreamFormat.MAGIC)) {
      KeyStreamDecoder keys = into.keys();
      while (!keys.isDone()) {
        in.give((bytes, from, to) -> from + keys.feed(bytes, from, to - from));
      }
    }
  }

  /**
   * Reads the optional digest and last zxid. Only their lengths distinguish them, because both
   * begin with a zxid.
   */
  private void readTrailers(SnapshotTarget into) throws IOException {
    if (in.atEnd()) {
      return;
    }
    long zxid = in.readLong();
    if (!in.isRemaining(SnapshotFormat.SEAL_LENGTH)) {
      readDigest(zxid, into);
      readSeal();
      if (in.atEnd()) {
        return;
      }
      zxid = in.readLong();
    }
    readSeal();
    into.lastZxid(zxid);
  }

  /** Reads the digest; an empty one means that the server has none. */
  private void readDigest(long zxid, SnapshotTarget into) throws IOException {
    int version = in.readInt();
    long digest =
        version >= SnapshotFormat.LONG_DIGEST_VERSION ? in.readLong() : parse(in.readString());
    if (zxid != 0) {
      into.digest(zxid, version, digest);
    }
  }

  private static long parse(String hex) {
    try {
      return Long.parseLong(hex, 16);
    } catch (NumberFormatException e) {
      throw new MalformedRecordException("digest=" + hex);
    }
  }

  private void readSeal() throws IOException {
    long computed = in.checksum();
    long written = in.readLong();
    String end = in.readString();
    if (computed != written || !end.equals(SnapshotFormat.END)) {
      throw new MalformedRecordException(
          "wrong checksum: computed=" + computed + " written=" + written);
    }
  }

  private int readCount() throws IOException {
    int count = in.readInt();
    if (count < 0) {
      throw new MalformedRecordException("count=" + count);
    }
    return count;
  }
}
