package conclave.cli.backup;

import conclave.admin.text.Durations;
import conclave.admin.text.InvalidTextException;
import conclave.backup.repository.Failures;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.HistoryFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Groups the subcommands for backups. */
@Command(
    name = "backup",
    header = "Back up an ensemble, once or continuously",
    description =
        "A repository is a directory, s3://bucket/prefix or azure://account/container/prefix. It gets all znodes and etcd's keys, from Conclave or ZooKeeper. "
            + "The commands restore, history and undo read it.",
    footer = {
      "  conclave backup follow zk1:2181 /backup/zk --keep 7d",
      "  conclave backup list /backup/zk"
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      BackupCreateCommand.class,
      BackupFollowCommand.class,
      BackupListCommand.class,
      BackupVerifyCommand.class,
      BackupPruneCommand.class,
      BackupReindexCommand.class
    })
public final class BackupCommand implements Callable<Integer> {
  static final String REPOSITORY =
      "A directory, s3://bucket/prefix, or azure://account/container/prefix.";

  @Spec @Nullable CommandSpec spec;

  /** Work with a repository. */
  interface Work<T> {
    T run() throws IOException, CommandFailure;
  }

  @Override
  public Integer call() {
    throw new ParameterException(
        Objects.requireNonNull(spec).commandLine(),
        "No subcommand given: use create, follow, list, verify, prune or reindex.");
  }

  /** Returns the result of the work, or fails with a message and an exit code. */
  static <T> T explained(Work<T> work) throws CommandFailure {
    return HistoryFailure.explained(() -> {
      try {
        return work.run();
      } catch (IOException e) {
        throw Failures.of(e);
      }
    });
  }

  /** Parses {@code --keep}. */
  static Duration retention(String text) throws CommandFailure {
    try {
      return positive("--keep", Durations.parseRetention(text));
    } catch (InvalidTextException e) {
      throw new CommandFailure(ExitCode.USAGE, "--keep " + e.text() + ".", e);
    }
  }

  static Duration positive(String option, Duration duration) throws CommandFailure {
    if (duration.isZero()) {
      throw new CommandFailure(ExitCode.USAGE, option + " must be positive.");
    }
    return duration;
  }
}
