package conclave.storage.snapshot;

import static conclave.fuzz.Samples.CONFIG;
import static conclave.fuzz.Samples.encode;

import conclave.fuzz.Samples;
import conclave.fuzz.Target;
import conclave.protocol.BigEndian;
import conclave.protocol.LoggedTxn;
import conclave.protocol.MalformedRecordException;
import conclave.state.Notices;
import conclave.state.Restore;
import conclave.state.SnapshotImage;
import conclave.state.StateMachine;
import conclave.storage.Compression;
import conclave.storage.DamagedException;
import conclave.storage.Disk;
import conclave.storage.FileNames;
import conclave.storage.StorageOptions;
import conclave.storage.log.LogFile;
import conclave.storage.log.LogFormat;
import conclave.storage.log.LogItem;
import conclave.storage.log.TxnLog;
import conclave.storage.replay.Replayer;
import conclave.storage.simulated.SimulatedDisk;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.Adler32;
import java.util.zip.CRC32C;

/**
 * Logs and snapshots, read by a start and by the tools, and the snapshot that a leader sends. The
 * first byte selects the kind. If it is even, the checksums are repaired.
 */
public final class DataFiles implements Target {
  private static final int LOG = 0;
  private static final int STREAM = 1;

  /** Followed by one kind for each other compression. */
  private static final int SNAPSHOT = 2;

  private static final StorageOptions OPTIONS = options(Compression.NONE);
  private static final long ZXID = Samples.fill(new StateMachine(CONFIG)).size();
  private static final byte[] END_MARK = encode(out -> out.writeString(SnapshotFormat.END));
  private static final byte[] KEYS_MARK = encode(out -> out.writeInt(KeyStreamFormat.MAGIC));

  private static StorageOptions options(Compression compression) {
    Path data = Path.of("/data");
    return new StorageOptions(
        data, data, true, true, false, true, 512, 1 << 20, compression, true, true);
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    StateMachine state = new StateMachine(CONFIG);
    SimulatedDisk disk = SimulatedDisk.copyOf(Map.of());
    disk.createDirectories(OPTIONS.logDirectory());
    try (TxnLog log = new TxnLog(disk, OPTIONS.logDirectory(), OPTIONS, 0)) {
      for (LoggedTxn txn : Samples.fill(state)) {
        log.append(txn);
      }
      log.sync();
    }
    List<byte[]> seeds = new ArrayList<>();
    seeds.add(Samples.tagged(2 * LOG, disk.files().get(OPTIONS.logFile(1))));
    seeds.add(Samples.tagged(2 * STREAM, stream(state)));

    ByteArrayOutputStream tree = new ByteArrayOutputStream();
    SnapshotImage image = state.beginSnapshot();
    SnapshotWriter.write(image, new ReentrantLock(), OPTIONS, tree);
    byte[] keys = encode(new KeyStreamWriter(image.keyspace(), ZXID)::write);
    for (Compression compression : Compression.values()) {
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      SnapshotWriter.merge(
          new ByteArrayInputStream(tree.toByteArray()),
          new ByteArrayInputStream(keys),
          options(compression),
          file);
      seeds.add(Samples.tagged(2 * (SNAPSHOT + compression.ordinal()), file.toByteArray()));
    }
    return seeds;
  }

  private static byte[] stream(StateMachine state) {
    SnapshotStreamWriter writer = new SnapshotStreamWriter(state.beginSnapshot());
    byte[] bytes =
        encode(out -> {
          while (writer.write(out, 1 << 16)) {}
        });
    writer.close();
    return bytes;
  }

  @Override
  public boolean accepts(byte[] input) throws IOException {
    if (input.length == 0) {
      return false;
    }
    int kind = (input[0] & 0xff) / 2 % (SNAPSHOT + Compression.values().length);
    byte[] bytes = Arrays.copyOfRange(input, 1, input.length);
    if (input[0] % 2 == 0 && kind == LOG) {
      repairLog(bytes);
    } else if (input[0] % 2 == 0 && kind <= SNAPSHOT) {
      repairKeys(bytes);
      repairSeals(bytes, kind == SNAPSHOT);
    }
    return switch (kind) {
      case LOG -> readLog(bytes);
      case STREAM -> readStream(bytes);
      default -> readSnapshot(bytes, Compression.values()[kind - SNAPSHOT]);
    };
  }

  private static boolean readLog(byte[] bytes) throws IOException {
    Disk disk = SimulatedDisk.copyOf(Map.of(OPTIONS.logFile(1), bytes));
    try (LogFile file = LogFile.open(disk, OPTIONS.logFile(1))) {
      while (!(file.next() instanceof LogItem.End)) {}
    } catch (DamagedException refusal) {
      // A start must refuse the file, too.
    }
    return starts(disk);
  }

  private static boolean readSnapshot(byte[] bytes, Compression compression) throws IOException {
    Path path = OPTIONS.snapshotDirectory().resolve(FileNames.snapshot(ZXID, compression));
    Disk disk = SimulatedDisk.copyOf(Map.of(path, bytes));
    try {
      SnapshotFile.open(disk, path).read((name, data, acl, stat) -> {});
    } catch (DamagedException | IOException refusal) {
      // A start must refuse the file, too.
    }
    return starts(disk);
  }

  /** A server that has started must be able to write its next snapshot. */
  private static boolean starts(Disk disk) throws IOException {
    try {
      stream(new Replayer(disk, OPTIONS, CONFIG, Notices.NONE).toEnd().state());
      return true;
    } catch (DamagedException refusal) {
      return false;
    }
  }

  private static boolean readStream(byte[] bytes) {
    SnapshotStreamDecoder decoder =
        new SnapshotStreamDecoder(new Restore(CONFIG, Notices.NONE), OPTIONS.maxItemBytes());
    try {
      for (int at = 0; at < bytes.length && !decoder.isDone(); at += 100) {
        decoder.feed(bytes, at, Math.min(100, bytes.length - at));
      }
      return decoder.isDone() && decoder.finish(ZXID) != null;
    } catch (MalformedRecordException refusal) {
      return false;
    }
  }

  private static void repairLog(byte[] log) {
    for (int at = LogFormat.HEADER_LENGTH; at + 12 < log.length; ) {
      int length = BigEndian.getInt(log, at + 8);
      if (length <= 0 || length > log.length - at - 12) {
        return;
      }
      BigEndian.putLong(log, at, adler(log, at + 12, length));
      at += 12 + length + 1;
    }
  }

  /** The first end mark follows the znodes. Each later one follows a checksum. */
  private static void repairSeals(byte[] file, boolean hasSeals) {
    int at = hasSeals ? find(file, END_MARK, 0) : -1;
    while (at >= 0 && (at = find(file, END_MARK, at + SnapshotFormat.SEAL_LENGTH)) >= 0) {
      BigEndian.putLong(file, at - 8, adler(file, 0, at - 8));
    }
  }

  private static void repairKeys(byte[] file) {
    CRC32C crc = new CRC32C();
    int from = find(file, KEYS_MARK, 0);
    for (int at = from + KeyStreamFormat.HEADER_LENGTH; from >= 0 && at + 8 <= file.length; ) {
      int length = BigEndian.getInt(file, at);
      if (length < 0 || length > file.length - at - 8) {
        return;
      }
      at += 4 + length;
      crc.update(file, from, at - from);
      BigEndian.putInt(file, at, (int) crc.getValue());
      at += 4;
      from = length == 0 ? -1 : at;
    }
  }

  private static long adler(byte[] bytes, int from, int length) {
    Adler32 adler = new Adler32();
    adler.update(bytes, from, length);
    return adler.getValue();
  }

  private static int find(byte[] bytes, byte[] mark, int from) {
    for (int at = from; at + mark.length <= bytes.length; at++) {
      if (Arrays.equals(bytes, at, at + mark.length, mark, 0, mark.length)) {
        return at;
      }
    }
    return -1;
  }
}
