package conclave.cli.files;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.server.config.ConfigException;
import conclave.server.config.Environment;
import conclave.server.config.ServerConfig;
import conclave.server.config.ZooCfg;
import conclave.server.host.MemberReset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "reset-member",
    header = "Give up a stopped member's data, so that it gets the ensemble's",
    description =
        "Moves the member's files to replaced-N beside version-2, and deletes nothing. Use it "
            + "for a member that the others refuse: one with another ensemble's files, or with "
            + "transactions that the ensemble has lost. After its next start, a leader sends it "
            + "the data, and it votes again.",
    footer = {"  conclave reset-member zoo.cfg", "  conclave reset-member --vote zoo.cfg"})
public final class ResetMemberCommand extends FileCommand {

  @Parameters(paramLabel = "ZOO_CFG", description = "The member's configuration file.")
  Path file = Path.of("");

  @Option(
      names = "--vote",
      description =
          "Let the empty member vote at once, because the others are no quorum without it. Writes "
              + "that the running members lack are lost for the ensemble.")
  boolean mayVote;

  @Option(names = "--dry-run", description = "Only print which files would be moved.")
  boolean dryRun;

  @Override
  int run() throws IOException, CommandFailure {
    ServerConfig config = configuration();
    checkExists(config.directories().dataDir());
    if (dryRun) {
      MemberReset.checkStopped(config);
      Stream.of(config.directories().dataDir(), config.directories().dataLogDir())
          .distinct()
          .forEach(
              each -> print("Would move the files in " + each.resolve("version-2") + " aside."));
      return ExitCode.DONE;
    }
    List<Path> places = MemberReset.run(config, mayVote);
    print(
        places.isEmpty()
            ? "The member has no files."
            : places.stream()
                .map(Path::toString)
                .collect(Collectors.joining(" and ", "Moved the member's files to ", ".")));
    print(
        mayVote
            ? "Start it after the member whose data counts. Empty members that are a quorum by"
                + " themselves begin a new ensemble."
            : "Start it. It has no vote until a leader has sent it the data. If the others are no"
                + " quorum without it, stop it and repeat this command with --vote.");
    return ExitCode.DONE;
  }

  private ServerConfig configuration() throws CommandFailure {
    ServerConfig config;
    try {
      config = ZooCfg.load(file, Map.of(), Environment.ofThisProcess());
    } catch (ConfigException e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
    if (!config.ensemble().isDistributed()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          file + " is that of a standalone server, which has no leader to get its data from.");
    }
    return config;
  }

  /** A relative dataDir means another directory here than where the server is started. */
  private static void checkExists(Path dataDir) throws CommandFailure {
    Path files = dataDir.resolve("version-2");
    if (!Files.isDirectory(files)) {
      throw new CommandFailure(
          ExitCode.REFUSED, files.toAbsolutePath() + " does not exist. Nothing was changed.");
    }
  }
}
