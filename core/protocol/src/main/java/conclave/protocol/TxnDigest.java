package conclave.protocol;

/**
 * The tree's digest after a transaction.
 *
 * @param version of the algorithm; 2 is ZooKeeper's since 3.6
 * @param treeDigest the sum of the znodes' digests
 */
public record TxnDigest(int version, long treeDigest) {
  public static final int VERSION = 2;

  /** Size in bytes. */
  public static final int LENGTH = 12;
}
