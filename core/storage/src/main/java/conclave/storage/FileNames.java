package conclave.storage;

import org.jspecify.annotations.Nullable;

/** The names of the files in {@code version-2}. */
final class FileNames {
  static final String VERSION_DIRECTORY = "version-2";
  static final String LOG_PREFIX = "log.";
  static final String SNAPSHOT_PREFIX = "snapshot.";
  static final String KEYS_PREFIX = "keys.";

  /**
   * Beside {@code version-2}: permits a start with an empty database despite {@code
   * db.autocreate=false}.
   */
  static final String INITIALIZE = "initialize";

  /**
   * Conclave's own files. ZooKeeper's tools ignore them, because they start with neither of the two
   * prefixes.
   */
  static final String LOCK = "conclave.lock";

  static final String SYNCED_MARK = "conclave.synced";
  static final String COMMITTED = "conclave.committed";
  static final String FEATURES = "conclave.features";

  /** These show whether this directory is a copy of a running server's: {@link CopyDetector}. */
  static final String INODE = "conclave.inode";

  static final String STOPPED = "conclave.stopped";

  /** Prefix for files whose names contradict their contents. */
  static final String MISNAMED_PREFIX = "misnamed-";

  /**
   * {@link #MEMBER} proves that a member of an ensemble has run here; {@link #INCOMPLETE} says that
   * it has lost data.
   */
  static final String MEMBER = "conclave.member";

  static final String INCOMPLETE = "conclave.incomplete";

  /** A snapshot that is about to replace all data, its keys, and the marker that completes this. */
  static final String INSTALLING_SNAPSHOT = "conclave.installing.snapshot";

  static final String INSTALLING_KEYS = "conclave.installing.keys";
  static final String INSTALLING = "conclave.installing";

  /** The plan of a {@link MajorityRecovery}, while it is written and afterwards. */
  static final String RECOVERING = "conclave.recovering";

  static final String RECOVERED = "conclave.recovered";

  static final String UNFINISHED_SUFFIX = ".conclave-tmp";

  /** A snapshot that is being uploaded; deleted at the next start. */
  static final String INTAKE = "conclave.intake" + UNFINISHED_SUFFIX;

  private FileNames() {}

  static String log(long firstZxid) {
    return LOG_PREFIX + Long.toHexString(firstZxid);
  }

  static String snapshot(long zxid, Compression compression) {
    return SNAPSHOT_PREFIX + Long.toHexString(zxid) + compression.suffix();
  }

  static String keys(long zxid) {
    return KEYS_PREFIX + Long.toHexString(zxid);
  }

  /** The zxid in a log file's name, or &minus;1 for other names. */
  static long zxidOfLog(String name) {
    return zxid(name, LOG_PREFIX);
  }

  /** The zxid in a key file's name, or &minus;1 for other names. */
  static long zxidOfKeys(String name) {
    return zxid(name, KEYS_PREFIX);
  }

  private static long zxid(String name, String prefix) {
    long zxid = name.startsWith(prefix) ? zxid(name.substring(prefix.length())) : -1;
    return zxid >= 0 && name.equals(prefix + Long.toHexString(zxid)) ? zxid : -1;
  }

  /** The parts of a snapshot file's name, or null for other names. */
  static @Nullable SnapshotName snapshotOf(String name) {
    if (!name.startsWith(SNAPSHOT_PREFIX)) {
      return null;
    }
    String rest = name.substring(SNAPSHOT_PREFIX.length());
    int dot = rest.indexOf('.');
    Compression compression = Compression.of(dot < 0 ? "" : rest.substring(dot + 1));
    long zxid = zxid(dot < 0 ? rest : rest.substring(0, dot));
    return compression == null || zxid < 0 || dot == rest.length() - 1
        ? null
        : new SnapshotName(name, zxid, compression);
  }

  private static long zxid(String hex) {
    if (hex.isEmpty() || hex.length() > 16 || hex.charAt(0) == '+' || hex.charAt(0) == '-') {
      return -1;
    }
    try {
      return Long.parseLong(hex, 16);
    } catch (NumberFormatException notHex) {
      return -1;
    }
  }

  record SnapshotName(String name, long zxid, Compression compression) {}
}
