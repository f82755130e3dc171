package conclave.storage.snapshot;

/**
 * The format of the stream after a SNAP packet: that of a snapshot file ({@link SnapshotFormat})
 * from the sessions to the end mark of the znodes, followed by a signature. It has no header, seal,
 * digest or zxid; the packet contains the zxid. The same in versions 3.4 to 3.9.
 */
final class SnapshotStreamFormat {
  /** Sent by ZooKeeper's leaders and checked by their learners. */
  static final String SIGNATURE = "BenWasHere";

  private SnapshotStreamFormat() {}
}
