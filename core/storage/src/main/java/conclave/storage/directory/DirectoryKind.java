package conclave.storage.directory;

import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import java.io.IOException;

/** What a server's directories are, for a tool that prepares its start. */
public enum DirectoryKind {
  /** No transactions. A server may have waited here, and recorded that its disk was replaced. */
  EMPTY,
  /** The transactions of a member or a standalone server. */
  DATA,
  /** Transactions of a member that has no vote until a leader has resynchronised it. */
  INCOMPLETE,
  /** No transactions, but {@linkplain KeptDirectories files that were moved aside}. */
  SET_ASIDE,
  /** No transactions, but the data of etcd, or of a member that is started as etcd. */
  FOREIGN;

  /** Examines directories of the real file system, which may be missing or in use. */
  public static DirectoryKind of(StorageOptions options) throws IOException {
    DataFiles files = new DataFiles(new RealDisk(), options);
    if (files.hasTransactions()) {
      return files.hasRecordedLoss() ? INCOMPLETE : DATA;
    }
    if (files.etcdDirectory() != null || files.hasMemberFolder()) {
      return FOREIGN;
    }
    return KeptDirectories.in(options.dataDir(), options.dataLogDir()).isEmpty()
        ? EMPTY
        : SET_ASIDE;
  }
}
