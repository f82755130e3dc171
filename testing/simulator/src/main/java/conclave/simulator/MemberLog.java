package conclave.simulator;

import static conclave.protocol.Zxid.hex;

/** The transactions that a member has logged, over all of its processes. */
final class MemberLog {

  /** All entries after {@link #base}. */
  private final ZxidTable entries = new ZxidTable();

  /** The zxid of the last installed snapshot. */
  private long base;

  private long durable;

  /** The newest transaction that it has acknowledged and still has. */
  private long acknowledged;

  /** The newest transaction that it has ever acknowledged. */
  private long everAcknowledged;

  long base() {
    return base;
  }

  ZxidTable entries() {
    return entries;
  }

  long last() {
    return entries.isEmpty() ? base : entries.last();
  }

  long durableZxid() {
    return durable;
  }

  long acknowledged() {
    return acknowledged;
  }

  long everAcknowledged() {
    return everAcknowledged;
  }

  /** Whether it has a transaction with that zxid, in its log or in the installed snapshot. */
  boolean has(long zxid) {
    return zxid <= base || entries.has(zxid);
  }

  boolean has(long zxid, long hash) {
    return zxid <= base || entries.has(zxid, hash);
  }

  boolean hasDurably(long zxid, long hash) {
    return zxid <= durable && has(zxid, hash);
  }

  void durable(long zxid) {
    durable = Math.max(durable, zxid);
  }

  /** It has acknowledged that to the leader. */
  void acknowledged(long zxid) {
    acknowledged = Math.max(acknowledged, zxid);
    leaderAcknowledged(zxid);
  }

  /** It leads, and has reported that as durable to a follower. */
  void leaderAcknowledged(long zxid) {
    everAcknowledged = Math.max(everAcknowledged, zxid);
  }

  /** A truncation begins: later entries may be gone from the disk. */
  void truncating(long zxid) {
    int index = entries.indexBehind(zxid) - 1;
    long remaining = index >= 0 ? entries.zxid(index) : Math.min(base, zxid);
    durable = Math.min(durable, remaining);
    acknowledged = Math.min(acknowledged, remaining);
  }

  void truncated(long zxid) {
    entries.cut(zxid);
    if (entries.isEmpty()) {
      base = Math.min(base, zxid);
    }
    durable = last();
    acknowledged = Math.min(acknowledged, last());
  }

  void installed(long zxid) {
    entries.clear();
    base = zxid;
    durable = zxid;
    acknowledged = zxid;
  }

  /** A new process has recovered everything up to that zxid. */
  void recovered(long zxid) {
    entries.cut(zxid);
    durable = zxid;
  }

  @Override
  public String toString() {
    return "base=%s last=%s durable=%s acknowledged=%s"
        .formatted(hex(base), hex(last()), hex(durable), hex(acknowledged));
  }
}
