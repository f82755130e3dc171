package conclave.storage.snapshot;

import conclave.keyspace.Keyspace;
import conclave.protocol.JuteWriter;
import conclave.state.SnapshotImage;
import org.jspecify.annotations.Nullable;

/**
 * Writes the stream after a SNAP packet in pieces, as fast as the learner reads it.
 *
 * <p>Threads: as in {@link SnapshotImage}. {@link #write} and {@link #close} belong to one thread,
 * under the shared lock.
 */
public final class SnapshotStreamWriter {
  private final SnapshotImage image;
  private final SnapshotBody body;
  private final @Nullable KeyStreamWriter keys;
  private boolean bodyDone;
  private boolean done;

  public SnapshotStreamWriter(SnapshotImage image) {
    this.image = image;
    this.body = new SnapshotBody(image);
    Keyspace keyspace = image.keyspace();
    this.keys = keyspace == null ? null : new KeyStreamWriter(keyspace, image.zxid());
  }

  /** The zxid of the SNAP packet. */
  public long zxid() {
    return image.zxid();
  }

  /**
   * Appends approximately {@code aboutBytes} of the stream. The last item may exceed that. It can
   * also be less, or nothing, because the time under the lock is limited, too.
   *
   * @return whether there is more
   */
  public boolean write(JuteWriter out, int aboutBytes) {
    if (done) {
      return false;
    }
    if (bodyDone) {
      done = keys == null || !keys.write(out);
    } else if (!body.write(out, aboutBytes)) {
      out.writeString(SnapshotStreamFormat.SIGNATURE);
      bodyDone = true;
      done = keys == null;
    }
    return !done;
  }

  /** Cancels the stream if it is unfinished. */
  public void close() {
    done = true;
    image.close();
  }
}
