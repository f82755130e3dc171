package conclave.storage.snapshot;

import conclave.protocol.Acl;
import conclave.protocol.BigEndian;
import conclave.protocol.MalformedRecordException;
import conclave.state.SnapshotImage;
import conclave.state.StoredStat;
import conclave.storage.Compression;
import conclave.storage.DamagedException;
import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.FileNames;
import conclave.storage.FullReads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot file for tools. Detects the compression from the first bytes, so the file may
 * have any name.
 */
public final class SnapshotFile {
  private final Disk disk;
  private final Path path;
  private final Compression compression;

  private SnapshotFile(Disk disk, Path path, Compression compression) {
    this.disk = disk;
    this.path = path;
    this.compression = compression;
  }

  /** Receives a snapshot's contents in the file's order. */
  public interface Visitor {
    default void session(long id, int timeoutMs) {}

    /**
     * A znode, after its parent. The root's path is {@code /}.
     *
     * @param acl empty if the snapshot lacks it
     */
    void node(String path, byte @Nullable [] data, List<Acl> acl, StoredStat stat);

    /** The tree's digest after the transaction {@code zxid}, if the snapshot has one. */
    default void digest(long zxid, int version, long digest) {}
  }

  /**
   * Opens a file and detects its compression.
   *
   * @throws DamagedException if it isn't a snapshot
   * @throws IOException if it can't be read
   */
  public static SnapshotFile open(Disk disk, Path path) throws IOException {
    if (!disk.exists(path)) {
      throw new NoSuchFileException(path.toString());
    }
    byte[] first = new byte[4];
    try (DiskFile file = disk.openForRead(path)) {
      FullReads.fully(file, first, 0, first.length, 0);
    }
    Compression compression = compressionOf(first);
    if (compression == null) {
      throw new DamagedException(
          path,
          0,
          "not a snapshot: it starts neither with \"ZKSN\" nor like a gzip or snappy file");
    }
    return new SnapshotFile(disk, path, compression);
  }

  private static @Nullable Compression compressionOf(byte[] first) {
    int magic = BigEndian.getInt(first, 0);
    if (magic == SnapshotFormat.MAGIC) {
      return Compression.NONE;
    }
    if (magic >>> 16 == 0x1f8b) {
      return Compression.GZIP;
    }
    return magic == 0x82534e41 ? Compression.SNAPPY : null;
  }

  public Compression compression() {
    return compression;
  }

  /** The zxid in the file's name, &minus;1 if it isn't a snapshot's name. */
  public static long zxidInName(Path path) {
    Path name = path.getFileName();
    FileNames.SnapshotName snapshot = name == null ? null : FileNames.snapshotOf(name.toString());
    return snapshot == null ? -1 : snapshot.zxid();
  }

  /**
   * Reads the whole file and verifies its checksums.
   *
   * @throws DamagedException if it is damaged; the visitor has received a part then
   * @throws IOException if it can't be read
   */
  public void read(Visitor visitor) throws IOException {
    try (DiskFile file = disk.openForRead(path)) {
      SnapshotReader.read(file, compression, new Target(visitor));
    } catch (MalformedRecordException e) {
      throw new DamagedException(path, String.valueOf(e.getMessage()));
    }
  }

  /** Decodes znodes for the visitor. */
  private static final class Target implements SnapshotTarget {
    private static final byte[] END = {0, 0, 0, 1, '/'};

    private final Visitor visitor;
    private final Map<Long, List<Acl>> acls = new HashMap<>();
    private boolean ended;

    Target(Visitor visitor) {
      this.visitor = visitor;
      acls.put(SnapshotImage.OPEN_ACL, Acl.OPEN);
    }

    @Override
    public void session(long id, int timeoutMs) {
      visitor.session(id, timeoutMs);
    }

    @Override
    public void acl(long number, List<Acl> acl) {
      acls.put(number, acl);
    }

    @Override
    public int nodes(byte[] bytes, int from, int to) {
      int at = from;
      while (!ended && to - at >= END.length) {
        if (Arrays.equals(bytes, at, at + END.length, END, 0, END.length)) {
          ended = true;
          return at + END.length;
        }
        int next = node(bytes, at, to);
        if (next < 0) {
          return at;
        }
        at = next;
      }
      return at;
    }

    /**
     * Passes the znode at {@code at} to the visitor. Returns the index after it, or &minus;1 if it
     * is incomplete.
     */
    private int node(byte[] bytes, int at, int to) {
      long dataAt = SnapshotCheck.skip(bytes, at, to, 0);
      long aclAt = dataAt < 0 ? -1 : SnapshotCheck.skip(bytes, (int) dataAt, to, -1);
      if (aclAt < 0 || to - aclAt < 8 + StoredStat.LENGTH) {
        return -1;
      }
      String stored = new String(bytes, at + 4, (int) dataAt - at - 4, StandardCharsets.UTF_8);
      int dataLength = BigEndian.getInt(bytes, (int) dataAt);
      byte[] data =
          dataLength < 0
              ? null
              : Arrays.copyOfRange(bytes, (int) dataAt + 4, (int) dataAt + 4 + dataLength);
      List<Acl> acl = acls.getOrDefault(BigEndian.getLong(bytes, (int) aclAt), List.of());
      StoredStat stat = StoredStat.read(bytes, (int) aclAt + 8);
      visitor.node(stored.isEmpty() ? "/" : stored, data, acl, stat);
      return (int) aclAt + 8 + StoredStat.LENGTH;
    }

    @Override
    public boolean ended() {
      return ended;
    }

    @Override
    public void digest(long zxid, int version, long digest) {
      visitor.digest(zxid, version, digest);
    }
  }
}
