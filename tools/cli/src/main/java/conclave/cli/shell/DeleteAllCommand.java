package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.PathText;
import conclave.cli.common.Progress;
import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.Transaction;
import conclave.client.TransactionOutcome;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import conclave.recipes.json.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(customSynopsis = "path [-b batch size]", header = "Delete a znode and its descendants")
final class DeleteAllCommand implements ShellCommand {
  static final int BATCH = 1000;

  /** The same number of in-flight transactions as in zkCli. */
  static final int BATCHES_IN_FLIGHT = 10;

  @Option(
      names = "-b",
      paramLabel = "N",
      description = "Number of znodes to delete per transaction. Default: 1000.")
  int batch = BATCH;

  @Parameters(paramLabel = "PATH", converter = PathText.class, description = "The znode.")
  String path = "";

  private static final class Work {
    final Deque<CompletableFuture<TransactionOutcome>> inFlight = new ArrayDeque<>();
    int sent;
    int failed;
  }

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    delete(shell, path, Math.max(1, batch));
  }

  /** Deletes a subtree in transactions of {@code batch} znodes. */
  static void delete(Shell shell, String top, int batch) throws CommandFailure, Console.Stopped {
    if (top.equals(Paths.ROOT)) {
      throw new CommandFailure(
          ExitCode.USAGE, "The root can't be deleted; delete its children instead.");
    }
    List<String> paths = new ArrayList<>();
    Walk.below(
        shell,
        top,
        new Walk.Visitor() {
          @Override
          public boolean visit(String path, Children children, int depth) {
            return paths.add(path);
          }

          /**
           * Tries to delete a znode whose children can't be listed. If it has none, the deletion
           * only needs permission on the parent.
           */
          @Override
          public void refused(String path, int depth) {
            paths.add(path);
          }
        });
    Progress progress = shell.progress();
    Work work = new Work();
    // In reverse order, children come before their parents.
    for (int end = paths.size(); end > 0; end -= batch) {
      Transaction transaction = shell.client().transaction();
      for (int i = end - 1; i >= Math.max(0, end - batch); i--) {
        transaction.delete(paths.get(i), ConclaveClient.ANY_VERSION);
      }
      work.inFlight.add(transaction.commit());
      work.sent += transaction.size();
      if (work.inFlight.size() >= BATCHES_IN_FLIGHT) {
        finishOne(shell, work);
      }
      progress.show(work.sent, paths.size(), work.sent + " of " + paths.size() + " znodes");
    }
    while (!work.inFlight.isEmpty()) {
      finishOne(shell, work);
    }
    progress.clear();
    if (work.failed > 0) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "Failed to delete some node(s) in the subtree! Another client may be creating znodes, or an ACL"
              + " forbids the deletion. Run the command again.");
    }
    if (shell.json()) {
      shell.printJson(Json.object("deleted", top, "znodes", paths.size()));
    }
  }

  private static void finishOne(Shell shell, Work work) throws CommandFailure, Console.Stopped {
    TransactionOutcome outcome = shell.await(work.inFlight.remove());
    // If another client deleted one of the znodes, the whole transaction is rolled back.
    if (outcome instanceof TransactionOutcome.RolledBack rolledBack) {
      work.failed++;
      if (rolledBack.error() == ErrorCode.NO_AUTH) {
        shell.tell("Insufficient permission : " + rolledBack.path());
      }
    }
  }
}
