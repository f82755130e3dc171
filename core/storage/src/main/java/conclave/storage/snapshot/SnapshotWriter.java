package conclave.storage.snapshot;

import conclave.protocol.JuteWriter;
import conclave.protocol.TxnDigest;
import conclave.state.SnapshotImage;
import conclave.storage.Compression;
import conclave.storage.StorageOptions;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.zip.Adler32;
import java.util.zip.GZIPOutputStream;
import org.xerial.snappy.SnappyOutputStream;

/** Writes a snapshot to a stream in pieces. */
final class SnapshotWriter {
  /** The size of a piece. The state's writer has to wait while a piece is read. */
  private static final int PIECE_BYTES = 64 << 10;

  private final OutputStream out;
  private final Adler32 adler = new Adler32();

  /** Grows to the size of a piece; small trees never need that. */
  private final JuteWriter piece = new JuteWriter(4 << 10);

  private SnapshotWriter(OutputStream out) {
    this.out = out;
  }

  /**
   * Writes all of {@code image} and closes {@code to}.
   *
   * @param shared held while the image is read, but not during writes to the stream
   */
  static void write(SnapshotImage image, Lock shared, StorageOptions options, OutputStream to)
      throws IOException {
    try (OutputStream packed = pack(to, options.compression())) {
      new SnapshotWriter(packed).writeAll(image, shared, options);
    }
  }

  /**
   * Writes a snapshot that contains its keys of the etcd API, and closes {@code to}. ZooKeeper
   * can't read it.
   *
   * @param snapshot uncompressed; was written with the same options
   * @param keys its key file
   */
  static void merge(InputStream snapshot, InputStream keys, StorageOptions options, OutputStream to)
      throws IOException {
    try (OutputStream packed = pack(to, options.compression())) {
      new SnapshotWriter(packed).merge(snapshot, keys, options);
    }
  }

  private static OutputStream pack(OutputStream to, Compression compression) throws IOException {
    return switch (compression) {
      case NONE -> to;
      case GZIP -> new GZIPOutputStream(to, 64 << 10);
      case SNAPPY -> new SnappyOutputStream(to);
    };
  }

  /** The keys come before the trailers, whose seals cover them. */
  private void merge(InputStream snapshot, InputStream keys, StorageOptions options)
      throws IOException {
    List<Integer> trailers = new ArrayList<>();
    if (options.writeDigest()) {
      trailers.add(Long.BYTES + Integer.BYTES + Long.BYTES);
    }
    if (options.writeLastZxid()) {
      trailers.add(Long.BYTES);
    }
    int sealed = trailers.stream().mapToInt(bytes -> bytes + SnapshotFormat.SEAL_LENGTH).sum();
    byte[] end = copy(snapshot, sealed);
    copy(keys, 0);
    int at = 0;
    for (int bytes : trailers) {
      piece.writeRaw(end, at, bytes);
      seal();
      at += bytes + SnapshotFormat.SEAL_LENGTH;
    }
  }

  /** Copies a stream except for its last bytes, which it returns. */
  private byte[] copy(InputStream from, int lastBytes) throws IOException {
    byte[] bytes = new byte[lastBytes + PIECE_BYTES];
    if (from.readNBytes(bytes, 0, lastBytes) < lastBytes) {
      throw new EOFException("the snapshot is truncated");
    }
    for (int count; (count = from.readNBytes(bytes, lastBytes, PIECE_BYTES)) > 0; ) {
      piece.writeRaw(bytes, 0, count);
      flushPiece();
      System.arraycopy(bytes, count, bytes, 0, lastBytes);
    }
    return Arrays.copyOf(bytes, lastBytes);
  }

  private void writeAll(SnapshotImage image, Lock shared, StorageOptions options)
      throws IOException {
    piece.writeInt(SnapshotFormat.MAGIC);
    piece.writeInt(SnapshotFormat.VERSION);
    piece.writeLong(SnapshotFormat.DATABASE_ID);
    writeBody(image, shared);
    seal();
    if (options.writeDigest()) {
      piece.writeLong(image.zxid());
      piece.writeInt(TxnDigest.VERSION);
      piece.writeLong(image.digest());
      seal();
    }
    if (options.writeLastZxid()) {
      piece.writeLong(image.zxid());
      seal();
    }
  }

  private void writeBody(SnapshotImage image, Lock shared) throws IOException {
    SnapshotBody body = new SnapshotBody(image);
    boolean more = true;
    while (more) {
      shared.lock();
      try {
        more = body.write(piece, PIECE_BYTES);
      } finally {
        shared.unlock();
      }
      flushPiece();
    }
  }

  private void seal() throws IOException {
    flushPiece();
    piece.writeLong(adler.getValue());
    piece.writeString(SnapshotFormat.END);
    flushPiece();
  }

  private void flushPiece() throws IOException {
    adler.update(piece.array(), 0, piece.length());
    out.write(piece.array(), 0, piece.length());
    piece.reset();
  }
}
