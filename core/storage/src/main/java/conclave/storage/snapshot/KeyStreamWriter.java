package conclave.storage.snapshot;

import conclave.keyspace.ImageWriter;
import conclave.keyspace.Keyspace;
import conclave.protocol.JuteWriter;
import java.util.zip.CRC32C;

/**
 * Encodes the keys of the etcd API in pieces. The keyspace is immutable, so this needs no lock. Not
 * thread-safe.
 */
public final class KeyStreamWriter {
  private final ImageWriter image;
  private final long zxid;
  private final CRC32C crc = new CRC32C();
  private boolean started;
  private boolean done;

  /**
   * @param zxid the last transaction in {@code keyspace}
   */
  public KeyStreamWriter(Keyspace keyspace, long zxid) {
    this.image = new ImageWriter(keyspace);
    this.zxid = zxid;
  }

  /**
   * Appends the next piece, of about 64 KiB.
   *
   * @return whether there is more
   */
  public boolean write(JuteWriter out) {
    if (done) {
      return false;
    }
    int from = out.length();
    if (!started) {
      started = true;
      out.writeInt(KeyStreamFormat.MAGIC);
      out.writeInt(KeyStreamFormat.VERSION);
      out.writeLong(zxid);
    }
    int lengthAt = out.length();
    out.writeInt(0);
    int pieceAt = out.length();
    done = !image.next(out, pieceAt + KeyStreamFormat.PIECE_BYTES);
    out.putInt(lengthAt, out.length() - pieceAt);
    writeChecksum(out, from);
    if (done) {
      int endAt = out.length();
      out.writeInt(0);
      writeChecksum(out, endAt);
    }
    return !done;
  }

  private void writeChecksum(JuteWriter out, int from) {
    crc.update(out.array(), from, out.length() - from);
    out.writeInt((int) crc.getValue());
  }
}
