package conclave.releases;

import java.nio.file.Path;
import java.util.List;

/** Files that a release's commands write or read, and that later releases must accept. */
interface Artifact {
  /** The directory with the files, in an archive and in a working directory. */
  String FILES = "files";

  /** Replaces the working directory's path in recorded files. */
  String RECORDED_ROOT = "/recorded-root";

  static List<Artifact> all() {
    return List.of(
        new BackupRepository(false),
        new BackupRepository(true),
        new EtcdImport(),
        new ConsoleExports(),
        new MemberVolume(),
        new InitFolders(),
        new Profiles(),
        new EtcdDirectories(),
        new RecoveryFiles(),
        new SequenceCounters(),
        new WithdrawalFiles(),
        new MemberRecords(),
        new EtcdMarks(),
        new AzureBackup(),
        new LockParents(),
        new LaterListsAndReaders(),
        new NameLists(),
        new AddedWithdrawals());
  }

  /** The name of its archive in the directory of a release. */
  String fileName();

  /** Writes the files, and their expected effects, to {@link #FILES} in a working directory. */
  void record(Path work) throws Exception;

  /** Asserts that this build accepts those files, with the same effects. */
  void check(Path work) throws Exception;
}
