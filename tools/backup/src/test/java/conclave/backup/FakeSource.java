package conclave.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.backup.capture.Source;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.JuteWriter;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.state.Caller;
import conclave.state.EventSink;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.storage.snapshot.SnapshotStreamWriter;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A history in memory. Odd transactions create a znode, and even ones put a key. */
public final class FakeSource implements Source {
  private static final Caller CALLER = new Caller(0, 0, List.of(Id.ANYONE));

  private final StateMachine state = new StateMachine(StateConfig.DEFAULT);
  private final List<LoggedTxn> log = new CopyOnWriteArrayList<>();
  private final List<Long> digests = new ArrayList<>();
  private volatile long purgedUpToZxid;

  public static long digestOf(StateMachine state) {
    return state.digest() + state.keys().keyspace().digest();
  }

  public static byte[] encode(LoggedTxn txn) {
    JuteWriter out = new JuteWriter();
    txn.write(out);
    return out.toByteArray();
  }

  public FakeSource write(int count) {
    return write(count, System.currentTimeMillis());
  }

  public synchronized FakeSource write(int count, long timeMs) {
    for (int i = 0; i < count; i++) {
      long zxid = lastZxid() + 1;
      byte[] text = ("confidential" + zxid).getBytes(UTF_8);
      append(
          zxid % 2 == 0
              ? state
                  .keys()
                  .prepare(
                      conclave.keyspace.Request.Put.of(text, text),
                      state.keys().limits(),
                      CALLER,
                      zxid,
                      timeMs)
                  .txn()
              : state.prepare(
                  new Request.Create(OpCode.CREATE, "/n" + zxid, text, Acl.OPEN, 0, 0),
                  CALLER,
                  zxid,
                  timeMs));
    }
    return this;
  }

  private void append(LoggedTxn txn) {
    state.apply(txn, EventSink.NONE);
    digests.add(digestOf(state));
    log.add(txn);
    notifyAll();
  }

  /** Returns a server that has only the transactions up to a zxid. */
  public FakeSource forkAt(int zxid) {
    FakeSource fork = new FakeSource();
    synchronized (fork) {
      log.subList(0, zxid).forEach(fork::append);
    }
    return fork;
  }

  public void purge() {
    purgedUpToZxid = lastZxid();
  }

  public long lastZxid() {
    return log.size();
  }

  public byte[] body(long zxid) {
    return encode(log.get((int) zxid - 1));
  }

  public synchronized long digestAt(long zxid) {
    return digests.get((int) zxid - 1);
  }

  /** Returns the stream that follows a SNAP packet. */
  public synchronized byte[] snapshot() {
    SnapshotStreamWriter writer = new SnapshotStreamWriter(state.beginSnapshot());
    JuteWriter out = new JuteWriter();
    boolean more = true;
    while (more) {
      more = writer.write(out, 1 << 20);
    }
    return out.toByteArray();
  }

  @Override
  public Source.End read(long afterZxid, Source.Receiver receiver) throws IOException {
    long sent = afterZxid == SNAPSHOT ? sendSnapshot(receiver) : afterZxid;
    if (sent < purgedUpToZxid || sent > lastZxid()) {
      return sent > lastZxid() ? Source.End.DIVERGED : Source.End.MISSED;
    }
    for (boolean isFirst = true; receiver.tick(); isFirst = false) {
      long nowMs = System.currentTimeMillis();
      while (sent < lastZxid()) {
        receiver.transaction(body(++sent));
      }
      if (isFirst) {
        receiver.upToDate();
      } else {
        receiver.completeAt(nowMs);
        awaitWrite();
      }
    }
    return Source.End.DONE;
  }

  private synchronized long sendSnapshot(Source.Receiver receiver) throws IOException {
    byte[] bytes = snapshot();
    receiver.beginSnapshot(lastZxid());
    receiver.snapshot(bytes, 0, bytes.length);
    return lastZxid();
  }

  private synchronized void awaitWrite() throws IOException {
    try {
      wait(5);
    } catch (InterruptedException e) {
      throw new InterruptedIOException();
    }
  }
}
