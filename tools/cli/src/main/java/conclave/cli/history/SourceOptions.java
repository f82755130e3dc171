package conclave.cli.history;

import conclave.admin.text.Moment;
import conclave.cli.backup.ArchiveOptions;
import conclave.cli.backup.RepositoryOptions;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.HistoryFailure;
import conclave.cli.common.MomentOption;
import conclave.history.Archive;
import conclave.history.DataDirectory;
import conclave.history.HistoryException;
import conclave.protocol.Zxid;
import conclave.state.StateMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that name an {@link Archive}. */
public final class SourceOptions {
  @Option(
      names = "--from",
      paramLabel = "SOURCE",
      order = 51,
      description = "A backup repository, or the dataDir of a server, which may be running.")
  @Nullable String from;

  @Option(
      names = "--log-dir",
      paramLabel = "DIR",
      order = 52,
      description = "The server's dataLogDir, if it has one.")
  @Nullable Path dataLogDir;

  @Mixin ArchiveOptions repository = new ArchiveOptions();

  public boolean isGiven() {
    return from != null || dataLogDir != null;
  }

  public Archive open() throws CommandFailure {
    if (from == null) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "Name a repository or a server's data directory with --from."
              + (Files.isDirectory(Path.of("data"))
                  ? " For the server in ./data, add --from data."
                  : ""));
    }
    if (RepositoryOptions.isRepository(from)) {
      return repository.open(from);
    }
    Path snapshots = Path.of(from);
    return HistoryFailure.explained(
        () -> DataDirectory.open(snapshots, dataLogDir == null ? snapshots : dataLogDir));
  }

  /** Returns the state at a moment, and reports on standard error how the moment was understood. */
  StateMachine stateAt(String typed) throws CommandFailure, HistoryException {
    Moment moment = MomentOption.past(typed);
    Archive.Past past = open().pastAt(moment);
    StateMachine state = past.state();
    OptionalLong lastMs = past.lastTxnMs();
    System.err.println(
        "State"
            + (moment instanceof Moment.AtTime at ? " at " + Moment.text(at.time()) + "," : "")
            + " after zxid "
            + Zxid.hex(state.lastAppliedZxid())
            + "."
            + (lastMs.isEmpty()
                ? ""
                : " That transaction has the time " + Moment.text(lastMs.getAsLong()) + "."));
    return state;
  }
}
