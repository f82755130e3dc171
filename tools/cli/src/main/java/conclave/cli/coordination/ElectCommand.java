package conclave.cli.coordination;

import conclave.cli.common.CommandFailure;
import conclave.client.ConclaveClient;
import conclave.recipes.Contender.Kind;
import conclave.recipes.Held;
import conclave.recipes.LeaderLatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a command while this candidate is the leader. */
@Command(
    name = "elect",
    header = "Run a command on one of several machines",
    description = {
      "Start it on several machines with the same PATH: the elected leader runs the "
          + "command. When the command ends or the leader fails, the next candidate is "
          + "elected.",
      "",
      "If the connection to the servers is lost, the command gets SIGTERM and then "
          + "SIGKILL before another candidate can lead. "
          + PassedSignals.HELP
          + " With CONCLAVE_TOKEN, a number that grows with each leader, the "
          + "command can protect a resource against earlier leaders.",
      "",
      LossOptions.DESCENDANTS,
      "",
      LossOptions.CRASH,
      "",
      LossOptions.LIMIT,
      "",
      "Curator's LeaderLatch can take part in the same election."
    },
    footer = {
      "@|bold Environment of the command:|@",
      "  CONCLAVE_TOKEN     Fencing token, a decimal number.",
      "  CONCLAVE_SESSION   Session, in hexadecimal.",
      "  CONCLAVE_PATH      Path of the election.",
      "",
      "@|bold Exit status:|@",
      "  That of the command, or 128 + the number of the signal that killed it;",
      "  1    Not elected in time (-w); -E changes this.",
      "  2    Wrong arguments.",
      "  3    No server answered.",
      "  75   Leadership was lost, and the command was stopped.",
      "  126  The command can't be executed.",
      "  127  The command was not found.",
      "",
      "@|bold Examples:|@",
      "  conclave elect /elections/scheduler ./scheduler",
      "  conclave elect --again --id $(hostname) /elections/scheduler ./scheduler",
      "  conclave elect --show /elections/scheduler   # print the leader"
    })
public final class ElectCommand extends GuardedCommand {
  @Option(
      names = "--id",
      paramLabel = "NAME",
      order = 1,
      description = "Name of this candidate. Default: host name and process id.")
  @Nullable String id;

  @Option(
      names = "--again",
      order = 2,
      description = "Rejoin the election after losing leadership, instead of exiting with 75.")
  boolean again;

  @Option(
      names = "--show",
      order = 13,
      description = "Print the leader instead of running a command. Exit code 1: no leader.")
  boolean show;

  @Option(names = "--json", order = 14, description = "With --show: print the leader as JSON.")
  boolean json;

  @Mixin LossOptions loss = new LossOptions();

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "COMMAND",
      description = "The command and its arguments.")
  List<String> command = new ArrayList<>();

  @Override
  List<String> command() {
    return command;
  }

  @Override
  int run(ConclaveClient client) throws CommandFailure, InterruptedException {
    if (show) {
      return show(client, json);
    }
    requireCommand(command, json);
    SessionOptions.ensureTop(session.target(), client, path);
    int code;
    do {
      // Each term needs a new candidate, because a term ends with its command.
      try (LeaderLatch latch = new LeaderLatch(client, path, candidate())) {
        latch.start();
        Optional<Held> term = await(within(patience(), latch.elected()), () -> holder(client));
        if (term.isEmpty()) {
          return gaveUp("another candidate leads at " + path);
        }
        warnOfOtherRecipes(client, Kind.LATCH);
        code = runUnder(client, term.get(), loss, command);
      }
    } while (again && code == LOST && !signals().isExitRequested());
    return code;
  }

  private static CompletableFuture<Optional<Held>> within(
      @Nullable Duration patience, CompletableFuture<Held> elected) {
    CompletableFuture<Optional<Held>> result = elected.thenApply(Optional::of);
    return patience == null
        ? result
        : result.completeOnTimeout(Optional.empty(), patience.toMillis(), TimeUnit.MILLISECONDS);
  }

  private String candidate() {
    if (id != null) {
      return id;
    }
    return ownName();
  }
}
