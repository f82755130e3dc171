package conclave.server.loop;

import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import conclave.protocol.ErrorCode;
import conclave.protocol.JuteWriter;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import conclave.state.Caller;
import conclave.state.ClientQuotas;
import conclave.state.SnapshotImage;
import conclave.state.StateMachine;
import conclave.state.WatchTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine and its only lock.
 *
 * <p>The replica applies batches of changes under the exclusive lock. Event loops read under an
 * optimistic stamp, which costs two reads of a word, and repeat the read under the shared lock if a
 * batch was applied meanwhile. A read that sets a watch must be atomic, so it takes the shared lock
 * at once.
 *
 * <p>Lock order: a thread that holds this lock acquires no other one.
 */
public final class SharedTree {
  private final StampedLock lock = new StampedLock();
  private final List<WatchTable> watches = new ArrayList<>();

  /** Replaced only under the exclusive lock, after a truncation or an installation. */
  private volatile StateMachine state;

  /** The keys of the start, and then those that the replica has last reported as committed. */
  private volatile Keyspace keyspace;

  private boolean imageOpen;
  private final List<Consumer<Keyspace>> keyListeners = new CopyOnWriteArrayList<>();

  /** A znode whose data a listener needs, and the change that it has last seen. */
  private static final class Followed {
    final String path;
    final Consumer<byte[]> listener;
    long version = -1;

    Followed(String path, Consumer<byte[]> listener) {
      this.path = path;
      this.listener = listener;
    }
  }

  private Followed[] followed = {};

  public SharedTree(StateMachine state) {
    this.state = state;
    this.keyspace = state.keys().keyspace();
  }

  /** Adds a watch table, whose watches fire from now on; before the replica starts. */
  public void attach(WatchTable table) {
    watches.add(table);
    state.attach(table);
  }

  /**
   * Passes a znode's data to a listener, now and with each change, before any client can read that
   * change. The data is empty while the znode is missing. Call this before the replica starts. The
   * listener runs under the exclusive lock, so it must be short and must take no lock.
   */
  public void follow(String path, Consumer<byte[]> listener) {
    followed = Arrays.copyOf(followed, followed.length + 1);
    followed[followed.length - 1] = new Followed(path, listener);
    exclusively(() -> {});
  }

  /** While the state is released, the listeners keep what they have. */
  private void notifyFollowers() {
    for (Followed each : followed) {
      Stat stat = state.isReleased() ? null : state.stat(each.path);
      // Another history, as after a restore, may have the same zxid.
      long version = stat == null ? 0 : stat.mzxid() ^ stat.mtimeMs() << 20;
      if (version != each.version && !state.isReleased()) {
        each.version = version;
        each.listener.accept(
            Objects.requireNonNullElse(stat == null ? null : state.data(each.path), new byte[0]));
      }
    }
  }

  /** Replaces the state and moves the watches to the new one. Replica only. */
  void replace(StateMachine made) {
    exclusively(() -> {
      watches.forEach(state::detach);
      watches.forEach(made::attach);
      state = made;
    });
  }

  /**
   * An image of the current tree, which stays the same while the tree changes; null if another
   * image is open, or the state is released. Replica only.
   */
  @Nullable SnapshotImage beginImage() {
    SnapshotImage[] image = new SnapshotImage[1];
    exclusively(() -> {
      if (!imageOpen && !state.isReleased()) {
        imageOpen = true;
        image[0] = state.beginSnapshot();
      }
    });
    return image[0];
  }

  /** Ends the image, also if it wasn't read completely; any thread. */
  void endImage(SnapshotImage image) {
    exclusively(() -> {
      image.close();
      imageOpen = false;
    });
  }

  /** For the replica's thread, which changes the state only in {@link #exclusively}. */
  StateMachine state() {
    return state;
  }

  /** Runs {@code change} under the exclusive lock. Replica only. */
  void exclusively(Runnable change) {
    long stamp = lock.writeLock();
    try {
      change.run();
      notifyFollowers();
    } finally {
      lock.unlockWrite(stamp);
    }
  }

  /** Runs {@code action} under the shared lock. It must be short and must not block. */
  public <T> T shared(Supplier<T> action) {
    long stamp = lock.readLock();
    try {
      return action.get();
    } finally {
      lock.unlockRead(stamp);
    }
  }

  /** The shared lock, for reading an image in small pieces. */
  Lock sharedLock() {
    return lock.asReadLock();
  }

  /** Reads the state under the shared lock; must be short. */
  public <T> T look(Function<StateMachine, T> question) {
    return shared(() -> question.apply(state));
  }

  /**
   * Reads the state under the exclusive lock, because event loops change their watches under the
   * shared one.
   */
  public <T> T lookAlone(Function<StateMachine, T> question) {
    long stamp = lock.writeLock();
    try {
      return question.apply(state);
    } finally {
      lock.unlockWrite(stamp);
    }
  }

  /** The keys of the etcd API. Any thread, without the lock. */
  public Keyspace keyspace() {
    return keyspace;
  }

  /**
   * Whether a lack of memory has caused the keys' last compaction. Any thread, without the lock.
   */
  public boolean isCompactedForMemory() {
    return state.keys().isCompactedForMemory();
  }

  /** The number of applied puts of keys. Any thread, without the lock. */
  public long keyPuts() {
    return state.keys().puts();
  }

  /** The number of applied deletions of keys. Any thread, without the lock. */
  public long keyDeletes() {
    return state.keys().deletes();
  }

  /** The approximate number of sessions in the tree. Any thread, without the lock. */
  public int sessionCount() {
    return state.sessionCount();
  }

  /** The approximate memory of znodes. Any thread, without the lock. */
  public long treeBytes() {
    return state.treeBytes();
  }

  /** The approximate memory of znodes and keys. Any thread, without the lock. */
  public long stateBytes() {
    return state.stateBytes();
  }

  /** The quotas of clients. Any thread, without the lock. */
  public ClientQuotas clientQuotas() {
    return state.clientQuotas();
  }

  /** Passes every later keyspace to a listener, on the replica's thread. */
  KeyspaceService.Subscription subscribe(Consumer<Keyspace> listener) {
    keyListeners.add(listener);
    return () -> keyListeners.remove(listener);
  }

  void keysChanged(Keyspace next) {
    keyspace = next;
    keyListeners.forEach(listener -> listener.accept(next));
  }

  /** The zxid of the last applied change. */
  public long lastAppliedZxid() {
    return state.lastAppliedZxid();
  }

  /**
   * Writes the reply to a read, header and body, to {@code out}.
   *
   * @return the error in the header
   */
  public ErrorCode reply(int xid, Request request, Caller caller, JuteWriter out) {
    int start = out.length();
    long stamp = lock.tryOptimisticRead();
    if (stamp != 0) {
      try {
        ErrorCode error = replyNow(xid, request, caller, out);
        if (lock.validate(stamp)) {
          return error;
        }
      } catch (RuntimeException e) {
        // A read during a change may fail on an inconsistent state.
        if (lock.validate(stamp)) {
          throw e;
        }
      }
      out.truncate(start);
    }
    return shared(() -> replyNow(xid, request, caller, out));
  }

  /** Writes the reply; the caller holds the shared lock. */
  public ErrorCode replyNow(int xid, Request request, Caller caller, JuteWriter out) {
    out.writeInt(xid);
    out.writeLong(state.lastAppliedZxid());
    int errorAt = out.length();
    out.writeInt(0);
    ErrorCode error = state.read(request, caller, out);
    if (error != ErrorCode.OK) {
      out.truncate(errorAt + 4);
      out.putInt(errorAt, error.code());
    }
    return error;
  }
}
