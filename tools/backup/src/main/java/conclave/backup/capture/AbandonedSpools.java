package conclave.backup.capture;

import conclave.backup.repository.Failures;
import conclave.backup.repository.LocalFile;
import conclave.backup.repository.RefusedBackupException;
import conclave.backup.repository.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Cleans up the temporary spools of processes that have ended. */
final class AbandonedSpools {
  private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);

  private AbandonedSpools() {}

  /**
   * Uploads their files for this repository, and deletes the spools that have no other complete
   * file. After a failure, the files stay for the next call.
   */
  static void drain(Repository repository, Spool own) {
    List<Path> directories;
    try {
      directories = own.otherTemporaryOnes();
    } catch (IOException e) {
      LOG.warn("Temporary spools can't be listed: {}", Failures.reason(e));
      return;
    }
    for (Path directory : directories) {
      try (Spool spool = new Spool(directory, true, repository)) {
        upload(spool.recover(), repository, own.repositoryId());
      } catch (RefusedBackupException e) {
        LOG.debug("{} is in use, or has another key: {}", directory, Failures.reason(e));
      } catch (IOException e) {
        LOG.warn("The files in {} stay for a later upload: {}", directory, Failures.reason(e));
      }
    }
  }

  private static void upload(List<LocalFile> files, Repository repository, long repositoryId)
      throws IOException {
    for (LocalFile file : files) {
      if (file.label().repositoryId() == repositoryId) {
        repository.add(file);
        file.close();
      }
    }
  }
}
