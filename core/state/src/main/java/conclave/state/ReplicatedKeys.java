package conclave.state;

import conclave.keyspace.AutoCompaction;
import conclave.keyspace.Change;
import conclave.keyspace.Effect;
import conclave.keyspace.Evaluation;
import conclave.keyspace.KeyWrite;
import conclave.keyspace.Keyspace;
import conclave.keyspace.Limits;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import conclave.keyspace.RetentionClock;
import conclave.keyspace.SpaceRule;
import conclave.protocol.Acl;
import conclave.protocol.JuteReader;
import conclave.protocol.LoggedTxn;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.Paths;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.protocol.TxnLength;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the etcd API as a part of the replicated state.
 *
 * <p>A change of keys is a transaction that sets the data of the znode {@link Paths#KEYS} to the
 * encoded {@link Change}. The first change creates the znode, so without keys the log and the
 * snapshots are those of ZooKeeper. Its ACL keeps clients from changing the znode, and reads show
 * it empty ({@link Tree#shown}).
 *
 * <p>Threads: as in {@link StateMachine}; any thread may call {@link #keyspace} without a lock.
 */
public final class ReplicatedKeys {
  /** The bytes of a transaction beside the writes of its change. */
  private static final int OVERHEAD_BYTES = TxnLength.HEADER_AND_DIGEST + 128;

  private final StateLimits stateLimits;
  private final Tree tree;
  private final Preparer preparer;
  private final LongFunction<SpaceRule> spaceRule;
  private final TxnLogger logger;
  private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();
  private volatile Keyspace keyspace = Keyspace.EMPTY;
  private Consumer<Keyspace> listener = ignored -> {};

  /** Whether the znode exists. No client can delete it. */
  private boolean exist;

  /** The keyspace contains the changes up to this transaction. */
  private long zxid;

  /** Runs on followers, too, since they may lead later. */
  private final RetentionClock clock;

  private volatile boolean isCompactedForMemory;
  private final AtomicLong puts = new AtomicLong();
  private final AtomicLong deletes = new AtomicLong();

  /** Adds header and digest to a transaction. */
  interface TxnLogger {
    LoggedTxn logged(Txn txn, Caller caller, long zxid, long timeMs);
  }

  /** The keyspace after a transaction that isn't applied yet. */
  private record InFlight(long zxid, Effect effect, Keyspace next) {}

  /**
   * A request that has become a transaction.
   *
   * @param txn a {@link Txn.Error} if a client has created a znode with the path {@link Paths#KEYS}
   * @param change what the transaction contains
   * @param reply for the client, as soon as the transaction is committed
   */
  public record Prepared(LoggedTxn txn, Change change, Reply reply) {}

  /**
   * @param spaceRule returns the rule for a quota in bytes
   */
  ReplicatedKeys(
      StateLimits stateLimits,
      Tree tree,
      Preparer preparer,
      LongFunction<SpaceRule> spaceRule,
      TxnLogger logger) {
    this.spaceRule = spaceRule;
    this.stateLimits = stateLimits;
    this.tree = tree;
    this.preparer = preparer;
    this.logger = logger;
    this.exist = existIn(tree);
    this.clock = new RetentionClock(stateLimits.retention());
  }

  static boolean isStoredIn(String path, List<Acl> acl) {
    return path.equals(Paths.KEYS) && AclRules.isReserved(acl);
  }

  /** The keys after the last applied transaction. */
  public Keyspace keyspace() {
    return keyspace;
  }

  /** The keys after all changes in flight. */
  public Keyspace pending() {
    InFlight last = inFlight.peekLast();
    return last == null ? keyspace : last.next;
  }

  /** Whether there was a change of keys, so that snapshots need an image of them. */
  public boolean exist() {
    return exist;
  }

  /** The transaction that has last changed the keys, or 0. */
  public long lastChangeZxid() {
    Znode node = exist ? tree.find(Paths.KEYS) : null;
    return node == null ? 0 : Content.mzxid(node.content, node.czxid);
  }

  static boolean existIn(Tree tree) {
    Znode node = tree.find(Paths.KEYS);
    return node != null && AclRules.isReserved(tree.acl(node));
  }

  /**
   * Turns a request into a transaction, as {@link StateMachine#prepare} does. The request is
   * decided after all changes in flight.
   */
  public Prepared prepare(Request request, Limits limits, Caller caller, long zxid, long timeMs) {
    SpaceRule space = spaceRule.apply(limits.sizeBytes());
    Evaluation evaluation = pending().evaluate(request, limits, space, timeMs, tree.progress::step);
    // A refused compaction counts, too: its client wants more history than the server has kept.
    if (request.plain() instanceof Request.Compact && caller.sessionId() != 0) {
      clock.noteClientCompaction();
    }
    Txn txn =
        preparer.setReserved(Paths.KEYS, evaluation.change().toByteArray(), caller, zxid, timeMs);
    if (!(txn instanceof Txn.Error)) {
      inFlight.addLast(new InFlight(zxid, evaluation.change().effect(), evaluation.next()));
    }
    return new Prepared(
        logger.logged(txn, caller, zxid, timeMs), evaluation.change(), evaluation.reply());
  }

  /**
   * The limits that apply while this server leads. The quota shrinks when znodes fill the memory.
   */
  public Limits limits() {
    // Larger changes need the operator's setting, and don't depend on jute.maxbuffer.
    long changeBytes =
        stateLimits.keyRequests().allowsLargeChanges()
            ? Long.MAX_VALUE
            : stateLimits.maxTxnBytes() - OVERHEAD_BYTES;
    return stateLimits
        .keyRequests()
        .within(stateLimits.keyBytesBeside(tree.memoryBytes()), changeBytes);
  }

  /** Computes the reply to a request whose change was applied to these keys. */
  public Reply reply(Keyspace before, Request request, Change change) {
    return before.reply(request, change, tree.progress::step);
  }

  /** Lets the revisions age. */
  public void advanceClock(long monotonicMs) {
    clock.advance(monotonicMs, keyspace.revision());
  }

  /** The compaction that a leader has to make at the time of {@link #advanceClock}. */
  public AutoCompaction autoCompaction() {
    return AutoCompaction.of(keyspace, limits(), stateLimits.retention(), clock);
  }

  /**
   * Whether the leader has made the last compaction for lack of memory. The log has no reason, so
   * each member compares the compaction with its own retention. Any thread, without a lock.
   */
  public boolean isCompactedForMemory() {
    return isCompactedForMemory;
  }

  /** Whether there is a change of keys, applied or in flight. */
  public boolean areUsed() {
    return !inFlight.isEmpty() || exist();
  }

  /** The change in a transaction, or null if it changes no keys. */
  public static @Nullable Change changeIn(Txn txn) {
    byte[] data = null;
    if (txn instanceof Txn.Create create && isStoredIn(create.path(), create.acl())) {
      data = create.data();
    } else if (txn instanceof Txn.SetData set && set.path().equals(Paths.KEYS)) {
      data = set.data();
    }
    return data == null ? null : Change.read(new JuteReader(data));
  }

  /**
   * Sets a listener, which receives the keyspace after each change. It must only pass it on,
   * because the tree is locked.
   */
  public void listener(Consumer<Keyspace> receiver) {
    listener = receiver;
  }

  void release() {
    keyspace = keyspace.released();
    listener.accept(keyspace);
  }

  void discardPrepared() {
    inFlight.clear();
  }

  /**
   * Applies a change, unless the keyspace comes from an image that contains it.
   *
   * @throws conclave.keyspace.DivergedException if this replica has diverged
   */
  void apply(TxnHeader header, byte @Nullable [] data) {
    Keyspace before = keyspace;
    InFlight first = inFlight.peekFirst();
    if (first != null && first.zxid == header.zxid()) {
      keyspace = inFlight.removeFirst().next;
      count(first.effect);
    } else if (header.zxid() > zxid) {
      Change change = Change.read(new JuteReader(data == null ? new byte[0] : data));
      keyspace = keyspace.apply(change, header.timeMs(), tree.progress::step);
      count(change.effect());
      if (change.effect() instanceof Effect.Compact && header.clientId() != 0) {
        clock.noteClientCompaction();
      }
    }
    if (keyspace.compactRevision() > before.compactRevision()) {
      isCompactedForMemory =
          header.clientId() == 0
              && before.historyBytes() > stateLimits.leastHistoryBytes()
              && AutoCompaction.isEarly(
                  before,
                  keyspace.compactRevision(),
                  header.timeMs(),
                  stateLimits.retention(),
                  clock);
    }
    exist = true;
    zxid = Math.max(zxid, header.zxid());
    listener.accept(keyspace);
  }

  private void count(Effect effect) {
    if (effect instanceof Effect.Write change) {
      for (KeyWrite write : change.writes()) {
        (write instanceof KeyWrite.Put ? puts : deletes).incrementAndGet();
      }
    }
  }

  /** The number of applied puts. Any thread, without a lock. */
  public long puts() {
    return puts.get();
  }

  /** The number of applied deletions of ranges. Any thread, without a lock. */
  public long deletes() {
    return deletes.get();
  }

  /** ZooKeeper has let a client delete the znode, which gives up the keys. */
  void deleted(long deleteZxid) {
    exist = false;
    // A later image has the keys of a later znode.
    if (deleteZxid > zxid) {
      restore(Keyspace.EMPTY, deleteZxid);
      listener.accept(keyspace);
    }
  }

  // --- recovery

  /**
   * Sets the keys from an image.
   *
   * @param imageZxid the last transaction in it
   */
  public void restore(Keyspace image, long imageZxid) {
    keyspace = image;
    zxid = imageZxid;
    clock.reset();
  }

  /**
   * Applies a transaction to the keys only, because the tree comes from a later snapshot. Does
   * nothing for other transactions.
   */
  public void catchUp(LoggedTxn logged) {
    Txn txn = logged.txn();
    if (txn instanceof Txn.Create create && isStoredIn(create.path(), create.acl())) {
      apply(logged.header(), create.data());
    } else if (txn instanceof Txn.SetData set && set.path().equals(Paths.KEYS)) {
      Znode node = tree.find(Paths.KEYS);
      // An earlier znode with this path belonged to a client.
      if (exist && node != null && node.czxid < logged.zxid()) {
        apply(logged.header(), set.data());
      }
    }
  }

  /**
   * Prepares a transaction that replaces all keys of a restored state. Only this state can apply
   * it, so it must reach the files by a snapshot.
   */
  public LoggedTxn prepareReplacement(Keyspace next, long txnZxid, long timeMs) {
    Change change = new Change(next.revision(), next.digest(), new Effect.Write(List.of()));
    Caller server = new Caller(0, 0, List.of());
    Txn txn = preparer.setReserved(Paths.KEYS, change.toByteArray(), server, txnZxid, timeMs);
    if (!(txn instanceof Txn.Error)) {
      inFlight.addLast(new InFlight(txnZxid, change.effect(), next));
    }
    return logger.logged(txn, server, txnZxid, timeMs);
  }

  /** Deletes the keys and their znode from a state that was just loaded, as if never used. */
  public void discard() {
    Znode node = tree.find(Paths.KEYS);
    if (exist && node != null) {
      tree.delete(Paths.KEYS, node);
    }
    exist = false;
    restore(Keyspace.EMPTY, 0);
  }

  /** Whether the keys are those after the last change in the tree. */
  public boolean isConsistent() {
    Znode node = tree.find(Paths.KEYS);
    byte[] data = node == null || !exist() ? null : Content.data(node.content);
    if (data == null) {
      return keyspace == Keyspace.EMPTY;
    }
    try {
      Change last = Change.read(new JuteReader(data));
      return last.revision() == keyspace.revision() && last.digest() == keyspace.digest();
    } catch (MalformedRecordException damaged) {
      return false;
    }
  }
}
