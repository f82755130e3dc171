package conclave.storage.snapshot;

import conclave.protocol.Acl;
import conclave.state.Restore;
import conclave.state.StateMachine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Loads a snapshot into a state machine. */
public final class RestoreTarget implements SnapshotTarget {
  private final Restore restore;
  private final boolean discardsKeys;
  private long digestZxid;
  private long lastZxid = -1;
  private @Nullable KeyStreamDecoder keys;

  public RestoreTarget(Restore restore) {
    this(restore, false);
  }

  /**
   * @param discardsKeys whether the state gets only the znodes, as if there had never been keys
   */
  RestoreTarget(Restore restore, boolean discardsKeys) {
    this.restore = restore;
    this.discardsKeys = discardsKeys;
  }

  /**
   * The transaction of the snapshot's digest, 0 if it has none. The snapshot contains no changes
   * after it. In ZooKeeper's fuzzy snapshots it can be later than the snapshot's own zxid.
   */
  public long digestZxid() {
    return digestZxid;
  }

  /** The last zxid in the snapshot's trailer, &minus;1 if it has none. */
  public long lastZxid() {
    return lastZxid;
  }

  @Override
  public KeyStreamDecoder keys() {
    KeyStreamDecoder decoder =
        restore.isOutline() || discardsKeys
            ? KeyStreamDecoder.verifier()
            : new KeyStreamDecoder(KeyStreamDecoder.ANY_ITEM_BYTES);
    keys = decoder;
    return decoder;
  }

  /** Whether the snapshot contains keys of the etcd API. */
  boolean hasKeys() {
    return keys != null;
  }

  /** Whether the state gets these keys. */
  boolean hasLoadedKeys() {
    return keys != null && !restore.isOutline() && !discardsKeys;
  }

  /** Returns the state after {@code zxid}, with the keys that the snapshot contains. */
  public StateMachine finish(long zxid) {
    StateMachine state = restore.finish(zxid);
    if (discardsKeys) {
      state.keys().discard();
    } else if (keys != null && hasLoadedKeys()) {
      state.keys().restore(keys.finish(), keys.zxid());
    }
    return state;
  }

  @Override
  public void lastZxid(long zxid) {
    lastZxid = zxid;
  }

  @Override
  public void session(long id, int timeoutMs) {
    restore.session(id, timeoutMs);
  }

  @Override
  public void acl(long number, List<Acl> acl) {
    restore.acl(number, acl);
  }

  @Override
  public int nodes(byte[] bytes, int from, int to) {
    return restore.nodes(bytes, from, to);
  }

  @Override
  public boolean ended() {
    return restore.ended();
  }

  @Override
  public void digest(long zxid, int version, long digest) {
    digestZxid = zxid;
    restore.digest(zxid, version, digest);
  }
}
