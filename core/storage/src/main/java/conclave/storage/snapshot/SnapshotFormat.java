package conclave.storage.snapshot;

/**
 * The format of a snapshot, as in ZooKeeper; optionally, the whole file is compressed.
 *
 * <pre>
 * "ZKSN" int, version 2 int, database id -1 long
 * count int, then for each session: id long, timeout int
 * count int, then for each ACL: number long, count int, then perms int, scheme, id
 * for each znode, parents first: path, data, number of its ACL long, czxid, mzxid, ctime, mtime long,
 *     version, cversion, aversion int, ephemeralOwner, pzxid long
 * the path "/", which ends the znodes (the root's own path is "")
 * seal
 * if it is downloaded from a server with keys of the etcd API: see {@link KeyStreamFormat}
 * if digests are enabled: zxid long, version int, digest long (hexadecimal text before version 2), seal
 * since 3.9: last zxid long, seal
 * </pre>
 *
 * <p>A seal is the Adler32 of all preceding bytes, as a long, and the string "/".
 */
final class SnapshotFormat {
  static final int MAGIC = 0x5a4b534e;
  static final int VERSION = 2;
  static final long DATABASE_ID = -1;
  static final String END = "/";

  /** A seal's length: a long, the string's length, one character. */
  static final int SEAL_LENGTH = 13;

  /** From this version on, digests are longs. */
  static final int LONG_DIGEST_VERSION = 2;

  private SnapshotFormat() {}
}
