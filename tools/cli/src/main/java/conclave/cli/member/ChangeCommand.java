package conclave.cli.member;

import conclave.admin.MemberChanges;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.DurationOption;
import conclave.cli.common.ExitCode;
import conclave.cli.common.Timeouts;
import conclave.protocol.EnsembleMember;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.MembershipText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the subcommands that change members have in common. */
abstract class ChangeCommand implements Callable<Integer> {
  static final String SERVER_FORM = "ID=HOST:QUORUMPORT:ELECTIONPORT[:observer][;CLIENTPORT]";

  @Mixin MemberSession session = new MemberSession();

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = DurationOption.Seconds.class,
      description =
          "Time limit for each change, including a new server's synchronisation. Default: 5m.")
  Duration timeout = Duration.ofMinutes(5);

  @Option(names = "--dry-run", description = "Check and print each change, but don't make it.")
  boolean dryRun;

  /** Returns the reason if the change wasn't completed. */
  interface Change {
    Optional<String> make(MemberChanges ensemble, Duration limit) throws InterruptedException;
  }

  /** Makes the changes in their order, up to the first that fails. */
  final int make(List<Change> changes) throws CommandFailure, InterruptedException {
    Duration limit = Duration.ofMillis(Timeouts.positiveMs("--timeout", timeout));
    return session.run(ensemble -> {
      for (Change change : changes) {
        Optional<String> failure = change.make(dryRun ? ensemble.dryRun() : ensemble, limit);
        if (failure.isPresent()) {
          throw new CommandFailure(ExitCode.REFUSED, failure.get() + ".");
        }
      }
      System.out.println("The members are " + ensemble.config().members().keySet() + ".");
    });
  }

  static EnsembleMember parse(String server) throws CommandFailure {
    String advice = "\"" + server + "\" is no server. Use " + SERVER_FORM + ", in quotes.";
    if (!server.matches("(server\\.)?\\d+=[!-~&&[^,=]]+")) {
      throw new CommandFailure(ExitCode.USAGE, advice);
    }
    try {
      return MembershipText.parse(server.startsWith("server.") ? server : "server." + server)
          .members()
          .values()
          .iterator()
          .next();
    } catch (MalformedRecordException e) {
      throw new CommandFailure(ExitCode.USAGE, advice, e);
    }
  }
}
