package conclave.cli.backup;

import conclave.backup.repository.Reindexing;
import conclave.backup.repository.Repository;
import conclave.cli.common.ExitCode;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
    name = "reindex",
    header = "Rebuild the index from the intact files",
    description =
        "Use it after the index or other files were lost. Stop follow first. It deletes nothing.",
    footer = "  conclave backup reindex /backup/zk")
final class BackupReindexCommand extends RepositoryCommand {
  @Override
  int run(Repository repository) throws IOException {
    Reindexing.Result result = Reindexing.run(repository, RepositoryCommand::print);
    BackupListCommand.show(result.index());
    if (result.unreadableFiles() == 0) {
      return ExitCode.DONE;
    }
    print(
        "Run reindex again when the store delivers the unreadable files, or after deleting them.");
    return ExitCode.NO_CONNECTION;
  }
}
