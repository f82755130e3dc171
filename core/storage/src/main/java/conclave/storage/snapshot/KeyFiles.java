package conclave.storage.snapshot;

import conclave.keyspace.Keyspace;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.DiskStreams;
import conclave.storage.FileNames;
import conclave.storage.FullReads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The key files of a data directory. They contain the keys of the etcd API, which ZooKeeper's
 * snapshots have no place for.
 *
 * <p>A key file is written with each snapshot, and has the same zxid in its name.
 */
public final class KeyFiles {
  private static final int READ_BYTES = 256 << 10;

  private KeyFiles() {}

  /** The zxid in a key file's name, &minus;1 for other names. */
  public static long zxidInName(Path path) {
    Path name = path.getFileName();
    return name == null ? -1 : FileNames.zxidOfKeys(name.toString());
  }

  /**
   * Reads a file for tools.
   *
   * @throws IOException if it can't be read or is damaged
   */
  public static Keyspace read(Disk disk, Path path) throws IOException {
    return read(disk, path, zxidInName(path), KeyStreamDecoder.ANY_ITEM_BYTES);
  }

  /** The zxids of the key files, newest first. */
  public static List<Long> list(Disk disk, Path directory) throws IOException {
    List<Long> zxids = new ArrayList<>();
    for (String name : disk.list(directory)) {
      long zxid = FileNames.zxidOfKeys(name);
      if (zxid >= 0) {
        zxids.add(zxid);
      }
    }
    zxids.sort(Comparator.reverseOrder());
    return zxids;
  }

  /** Writes a new file, syncs and verifies it. The file's name isn't durable yet. */
  public static void write(Disk disk, Path path, Keyspace keyspace, long zxid) throws IOException {
    KeyStreamWriter stream = new KeyStreamWriter(keyspace, zxid);
    JuteWriter piece = new JuteWriter();
    try (DiskFile file = disk.create(path)) {
      DiskStreams.Output out = DiskStreams.output(file);
      boolean hasMore = true;
      while (hasMore) {
        piece.reset();
        hasMore = stream.write(piece);
        out.write(piece.array(), 0, piece.length());
      }
      out.flush();
      file.force(true);
    }
    verify(disk, path);
  }

  /**
   * Reads a file.
   *
   * @param zxid the expected one
   * @param maxItemBytes see {@link KeyStreamDecoder}
   * @throws IOException if it can't be read, is damaged, or belongs to another transaction
   */
  public static Keyspace read(Disk disk, Path path, long zxid, int maxItemBytes)
      throws IOException {
    KeyStreamDecoder decoder = new KeyStreamDecoder(maxItemBytes);
    read(disk, path, decoder);
    if (decoder.zxid() != zxid) {
      throw damaged(path, "its last transaction is 0x" + Long.toHexString(decoder.zxid()));
    }
    try {
      return decoder.finish();
    } catch (MalformedRecordException e) {
      throw damaged(path, e.getMessage());
    }
  }

  /**
   * Verifies the checksums of a file.
   *
   * @throws IOException if it can't be read or is damaged
   */
  public static void verify(Disk disk, Path path) throws IOException {
    read(disk, path, KeyStreamDecoder.verifier());
  }

  private static void read(Disk disk, Path path, KeyStreamDecoder decoder) throws IOException {
    long offset = 0;
    try (DiskFile file = disk.openForRead(path)) {
      long size = file.size();
      byte[] bytes = new byte[(int) Math.min(READ_BYTES, Math.max(1, size))];
      while (offset < size) {
        int count =
            FullReads.fully(file, bytes, 0, (int) Math.min(bytes.length, size - offset), offset);
        if (count == 0 || decoder.feed(bytes, 0, count) < count) {
          throw damaged(path, "unexpected length, offset=" + offset);
        }
        offset += count;
      }
    } catch (MalformedRecordException e) {
      throw damaged(path, e.getMessage() + ", offset=" + offset);
    }
    if (!decoder.isDone()) {
      throw damaged(path, "the end is missing, offset=" + offset);
    }
  }

  private static IOException damaged(Path path, @Nullable String what) {
    return new IOException(path + " is damaged: " + what);
  }
}
