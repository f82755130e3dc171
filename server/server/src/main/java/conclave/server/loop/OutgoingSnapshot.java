package conclave.server.loop;

import conclave.protocol.JuteWriter;
import conclave.storage.snapshot.SnapshotStreamWriter;
import java.util.concurrent.locks.Lock;

/** A snapshot that is being sent. Reads the tree in pieces, under its shared lock. */
public final class OutgoingSnapshot {
  private final SnapshotStreamWriter stream;
  private final Lock shared;
  private final Runnable done;
  private boolean closed;

  /**
   * @param done called once, when the tree isn't needed any more
   */
  public OutgoingSnapshot(SnapshotStreamWriter stream, Lock shared, Runnable done) {
    this.stream = stream;
    this.shared = shared;
    this.done = done;
  }

  public long zxid() {
    return stream.zxid();
  }

  /** Appends approximately {@code aboutBytes}; returns whether there is more. */
  public boolean write(JuteWriter out, int aboutBytes) {
    shared.lock();
    try {
      return stream.write(out, aboutBytes);
    } finally {
      shared.unlock();
    }
  }

  /** Ends or cancels the snapshot. */
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    shared.lock();
    try {
      stream.close();
    } finally {
      shared.unlock();
    }
    done.run();
  }
}
