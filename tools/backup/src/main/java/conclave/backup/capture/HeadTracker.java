package conclave.backup.capture;

import conclave.backup.repository.Head;
import conclave.keyspace.Change;
import conclave.protocol.JuteReader;
import conclave.protocol.LoggedTxn;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.Paths;
import conclave.protocol.Txn;
import conclave.state.CommitMark;
import conclave.state.Lineage;
import conclave.state.StateMachine;
import conclave.state.StoredStat;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Computes the {@link Head} of a history from its snapshot and transactions, without a tree. */
final class HeadTracker {
  private static final int BIRTHMARKS = 32;

  /** Those of the oldest znodes, by czxid. A znode stays among the oldest until it is deleted. */
  private final NavigableMap<Long, Long> birthmarks = new TreeMap<>();

  private boolean wantsBirthmarks = true;
  private Lineage lineage = Lineage.NONE;
  private long zxid;
  private long previousZxid;
  private long fingerprint;
  private long revision;
  private byte @Nullable [] lastKeyChange;

  /** Continues a stored history. */
  void begin(Head head) {
    lineage =
        head.ensembleId() == 0
            ? Lineage.NONE
            : new Lineage(head.ensembleId(), List.of(head.position().term()));
    zxid = head.zxid();
    previousZxid = head.previousZxid();
    fingerprint = head.fingerprint();
    revision = head.revision();
    wantsBirthmarks = head.birthmarks().size() < BIRTHMARKS;
  }

  /** Continues a snapshot, all of whose znodes were passed to {@link #znode}. */
  void begin(StateMachine outline) {
    lineage = outline.lineage();
    zxid = outline.lastAppliedZxid();
    lastKeyChange = outline.keys().exist() ? outline.data(Paths.KEYS) : null;
  }

  void znode(StoredStat stat) {
    if (stat.czxid() > 0 && stat.ephemeralOwner() == 0) {
      born(stat.czxid(), stat.ctimeMs());
    }
  }

  private void born(long czxid, long ctimeMs) {
    if (wantsBirthmarks && (birthmarks.size() < BIRTHMARKS || czxid < birthmarks.lastKey())) {
      birthmarks.put(czxid, czxid * 0x9e3779b97f4a7c15L + ctimeMs);
      if (birthmarks.size() > BIRTHMARKS) {
        birthmarks.pollLastEntry();
      }
    }
  }

  void advance(LoggedTxn logged, byte[] body) {
    previousZxid = zxid;
    zxid = logged.zxid();
    fingerprint = CommitMark.fingerprint(body);
    Txn txn = logged.txn();
    if (createsPersistent(txn)) {
      born(zxid, logged.header().timeMs());
    }
    if (txn instanceof Txn.Create create && create.path().equals(Paths.KEYS)) {
      lastKeyChange = create.data();
    } else if (txn instanceof Txn.SetData set && set.path().equals(Paths.KEYS)) {
      lastKeyChange = set.data();
    } else if (txn instanceof Txn.SetData set && set.path().equals(Paths.ZOOKEEPER)) {
      lineage = Lineage.parse(set.data()).storedAt(zxid);
    }
  }

  private static boolean createsPersistent(Txn txn) {
    return txn instanceof Txn.Multi multi
        ? !multi.isRefused() && multi.txns().stream().anyMatch(HeadTracker::createsPersistent)
        : txn instanceof Txn.Create create && !create.ephemeral();
  }

  long zxid() {
    return zxid;
  }

  Lineage lineage() {
    return lineage;
  }

  Head head() {
    if (lastKeyChange != null) {
      try {
        revision = Math.max(revision, Change.read(new JuteReader(lastKeyChange)).revision());
      } catch (MalformedRecordException ownedByAClient) {
        // ZooKeeper lets clients create a znode with this path.
      }
      lastKeyChange = null;
    }
    return new Head(
        lineage.at(zxid), previousZxid, fingerprint, revision, List.copyOf(birthmarks.values()));
  }
}
