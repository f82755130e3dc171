package conclave.cli.files;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Groups the subcommands for snapshots. */
@Command(
    name = "snapshot",
    header = "Print, verify and compare snapshots",
    description =
        "The commands read snapshots of Conclave and ZooKeeper, including compressed ones "
            + "(gzip, snappy), and never change them.",
    footer = {
      "  conclave snapshot summary --depth 2 data/version-2/snapshot.1f",
      "  conclave snapshot compare snapshot.1f snapshot.2c",
      "  conclave snapshot dump -d snapshot.1f | less"
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      SnapshotDumpCommand.class,
      SnapshotVerifyCommand.class,
      SnapshotCompareCommand.class,
      SnapshotSummaryCommand.class
    })
public final class SnapshotCommand implements Callable<Integer> {
  @Spec @Nullable CommandSpec spec;

  @Override
  public Integer call() {
    if (spec == null) {
      throw new IllegalStateException("run without picocli");
    }
    throw new ParameterException(
        spec.commandLine(), "No subcommand given: use dump, verify, compare or summary.");
  }
}
