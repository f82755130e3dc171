package conclave.simulator;

import static conclave.protocol.Zxid.hex;

import conclave.protocol.LoggedTxn;
import conclave.protocol.Paths;
import conclave.protocol.Txn;
import conclave.protocol.Zxid;
import conclave.state.Lineage;
import conclave.state.ReplicatedKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The committed transactions. Each is added when the first serving member has applied it, and never
 * changes.
 */
final class CommittedLog extends ZxidTable {

  /**
   * @param client the session
   * @param refused whether the transaction changed nothing
   * @param mayBeLate whether it may follow its client's reconnection
   */
  private record Origin(long client, int cxid, boolean refused, boolean mayBeLate) {}

  private final List<Origin> origins = new ArrayList<>();
  private final TreeModel model = new TreeModel();
  private final KeyModel keys = new KeyModel();
  final boolean withLocalSessions;
  private final boolean besideZooKeeper;
  private long ensembleId;

  /** The newest committed request of each session. */
  private final Map<Long, Integer> lastCxid = new HashMap<>();

  /** The newest request of each session before its client has reconnected and read. */
  private final Map<Long, Integer> settledCxid = new HashMap<>();

  /** Sessions that have ended with a transaction, so they are not local. */
  private final Set<Long> ended = new HashSet<>();

  /** Sessions whose clients have a reply to their request to close it. */
  private final Set<Long> closed = new HashSet<>();

  /**
   * @param withLocalSessions whether there are sessions that began without a transaction
   * @param besideZooKeeper whether a closeSession is executed although its client has reconnected
   */
  CommittedLog(boolean withLocalSessions, boolean besideZooKeeper) {
    this.besideZooKeeper = besideZooKeeper;
    this.withLocalSessions = withLocalSessions;
  }

  TreeModel model() {
    return model;
  }

  KeyModel keys() {
    return keys;
  }

  /** Adds the next transaction. */
  void commit(LoggedTxn txn, long hash) {
    long zxid = txn.zxid();
    boolean follows =
        zxid == last() + 1 && Zxid.counter(zxid) != 0
            || Zxid.epoch(zxid) > Zxid.epoch(last()) && Zxid.counter(zxid) == 1;
    if (!follows) {
      throw new Violation(
          "zxids grow by one in an epoch and begin with 1",
          "zxid=" + hex(zxid) + " last=" + hex(last()));
    }
    long client = txn.header().clientId();
    int cxid = txn.header().cxid();
    boolean refused = isRefused(txn.txn());
    if (ReplicatedKeys.changeIn(txn.txn()) == null) {
      if (!refused && client != 0 && !(txn.txn() instanceof Txn.CreateSession)) {
        checkSession(txn, client, cxid);
      }
      model.apply(txn);
    }
    if (txn.txn() instanceof Txn.SetData set && set.path().equals(Paths.ZOOKEEPER)) {
      checkEnsembleId(Lineage.parse(set.data()).ensembleId());
    }
    add(zxid, hash);
    origins.add(new Origin(client, cxid, refused, refused || mayBeLate(txn)));
  }

  private void checkEnsembleId(long written) {
    if (written == 0 || ensembleId != 0 && written != ensembleId) {
      throw new Violation("an ensemble has one id", hex(ensembleId) + " and " + hex(written));
    }
    ensembleId = written;
  }

  private void checkSession(LoggedTxn txn, long client, int cxid) {
    boolean isKnown = model.sessions().containsKey(client);
    if (txn.txn() instanceof Txn.CloseSession) {
      if (!isKnown) {
        // It may be late, and changes nothing.
        return;
      }
      ended.add(client);
    } else {
      // A local session can't create ephemerals.
      boolean mayBeLocal =
          withLocalSessions && !ended.contains(client) && !createsEphemeral(txn.txn());
      if (closed.contains(client) || !isKnown && !mayBeLocal) {
        throw new Violation("a session that has ended writes nothing", brief(txn));
      }
    }
    if (cxid > 0 && !mayBeLate(txn)) {
      if (cxid <= settledCxid.getOrDefault(client, 0)) {
        throw late(client, cxid, txn.zxid());
      }
      Integer previous = lastCxid.put(client, cxid);
      if (previous != null && previous >= cxid) {
        throw new Violation(
            "a session's writes are committed once, in their order",
            brief(txn) + " previous=" + previous);
      }
    }
  }

  private boolean mayBeLate(LoggedTxn txn) {
    return besideZooKeeper && txn.txn() instanceof Txn.CloseSession;
  }

  private static String brief(LoggedTxn txn) {
    return "session=%s cxid=%s zxid=%s txn=%s"
        .formatted(hex(txn.header().clientId()), txn.header().cxid(), hex(txn.zxid()), txn.txn());
  }

  /** A client has a reply to its request to close its session, which may have been a local one. */
  void closed(long client) {
    closed.add(client);
  }

  /**
   * A client has reconnected and was shown the tree at that zxid. Its earlier requests, up to
   * {@code cxid}, are committed by then or never.
   */
  void settled(long client, int cxid, long zxid) {
    settledCxid.put(client, cxid);
    for (int index = indexBehind(zxid); index < size(); index++) {
      Origin origin = origins.get(index);
      if (origin.client() == client
          && !origin.mayBeLate()
          && origin.cxid() > 0
          && origin.cxid() <= cxid) {
        throw late(client, origin.cxid(), zxid(index));
      }
    }
  }

  private static Violation late(long client, int cxid, long zxid) {
    return new Violation(
        "a reconnected client sees all earlier writes of its session",
        "session=" + hex(client) + " cxid=" + cxid + " zxid=" + hex(zxid));
  }

  private static boolean createsEphemeral(Txn txn) {
    return txn instanceof Txn.Create create && create.ephemeral()
        || txn instanceof Txn.Multi multi
            && multi.txns().stream().anyMatch(CommittedLog::createsEphemeral);
  }

  private static boolean isRefused(Txn txn) {
    return txn instanceof Txn.Error
        || txn instanceof Txn.Multi multi
            && multi.txns().stream().anyMatch(Txn.Error.class::isInstance);
  }

  /** Whether that transaction is that request of that session. */
  boolean isOf(long zxid, long client, int cxid) {
    int index = indexOf(zxid);
    return index >= 0 && origins.get(index).client() == client && origins.get(index).cxid() == cxid;
  }

  /** Whether an existing transaction changed nothing. */
  boolean isRefused(long zxid) {
    return origins.get(indexOf(zxid)).refused();
  }
}
