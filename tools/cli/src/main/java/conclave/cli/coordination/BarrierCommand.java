package conclave.cli.coordination;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.client.ConclaveClient;
import conclave.recipes.DoubleBarrier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a command once a given number of members have reached a barrier. */
@Command(
    name = "barrier",
    header = "Start a command on several machines at the same time",
    description = {
      "Waits until N members have reached the barrier, runs the command, and waits until "
          + "all members' commands have ended. Without a command, it exits when all members have "
          + "arrived.",
      "",
      "A member whose session ends counts as having left. "
          + PassedSignals.HELP
          + " Members can also use Curator's DistributedDoubleBarrier."
    },
    footer = {
      "@|bold Environment of the command:|@",
      "  CONCLAVE_SESSION   Session, in hexadecimal.",
      "  CONCLAVE_PATH      Path of the barrier.",
      "",
      "@|bold Exit status:|@",
      "  That of the command, or 128 + the number of the signal that killed it;",
      "  1    Not all members arrived in time (-w); -E changes this.",
      "  2    Wrong arguments.",
      "  3    No server answered.",
      "  126  The command can't be executed.",
      "  127  The command was not found.",
      "",
      "@|bold Examples:|@",
      "  conclave barrier -n 3 /barriers/step-1 ./step-1.sh   # on three machines",
      "  conclave barrier -n 3 -w 60 /barriers/start && ./go.sh"
    })
public final class BarrierCommand extends GuardedCommand {
  @Option(
      names = {"-n", "--members"},
      paramLabel = "N",
      required = true,
      order = 1,
      description = "Number of members.")
  int members;

  @Option(
      names = "--no-leave",
      order = 2,
      description = "Exit with the command, without waiting for the other members.")
  boolean noLeave;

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
    DoubleBarrier barrier = new DoubleBarrier(client, path, members);
    SessionOptions.ensureTop(session.target(), client, path);
    Duration patience = patience();
    CompletableFuture<Boolean> entered =
        patience == null ? barrier.enter().thenApply(in -> true) : barrier.enter(patience);
    if (!await(entered, () -> members("to arrive"))) {
      return gaveUp("not all of " + members + " members reached " + path);
    }
    int code = command.isEmpty() ? ExitCode.DONE : runCommand(client);
    CompletableFuture<Void> left = barrier.leave();
    if (!noLeave && !command.isEmpty()) {
      await(left, () -> members("to end"));
    }
    return code;
  }

  private CompletableFuture<String> members(String what) {
    return CompletableFuture.completedFuture(
        "waiting at " + path + " for all " + members + " members " + what);
  }

  private int runCommand(ConclaveClient client) throws CommandFailure, InterruptedException {
    Child child = start(command, environment(client), OnLoss.ignore);
    int code = child.await(this::say);
    signals().stopForwarding();
    return code;
  }
}
