package conclave.cli.shell.subtrees;

import conclave.admin.subtree.TreeDeletion;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.Explain;
import conclave.cli.common.PathText;
import conclave.cli.shell.session.Refusals;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import conclave.client.ConclaveException;
import conclave.client.ConnectString;
import conclave.client.RefusedException;
import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    customSynopsis = "[-n] path [-b batch size]",
    header = "Delete a znode and its descendants")
public final class DeleteAllCommand implements ShellCommand {

  @Option(
      names = "-b",
      paramLabel = "N",
      description = "Number of znodes to delete per transaction. Default: 1000.")
  int batch = TreeDeletion.BATCH;

  @Option(
      names = {"-n", "--dry-run"},
      description = "Only print what would be deleted.")
  boolean dryRun;

  @Parameters(paramLabel = "PATH", converter = PathText.class, description = "The znode.")
  String path = "";

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    delete(shell, path, Math.max(1, batch), dryRun);
  }

  private record Deleted(String deleted, long znodes) {}

  /** Deletes a subtree in transactions of {@code batch} znodes. */
  public static void delete(Shell shell, String top, int batch, boolean dryRun)
      throws CommandFailure, Console.Stopped {
    if (top.equals(Paths.ROOT)) {
      throw new CommandFailure(
          ExitCode.USAGE, "The root can't be deleted; delete its children instead.");
    }
    refusePermanent(shell, top);
    Trees.run(
        shell,
        session -> {
          Reporter reporter = new Reporter(shell);
          TreeDeletion deletion = new TreeDeletion(session, batch, reporter);
          if (dryRun) {
            deletion.list(top, Trees.printing(path -> printPlanned(shell, path)));
          } else if (!deletion.run(top)) {
            throw new CommandFailure(
                ExitCode.REFUSED,
                "Failed to delete some node(s) in the subtree! " + reporter.advice.get());
          } else if (shell.json()) {
            shell.printJson(new Deleted(top, deletion.znodes()));
          }
        });
  }

  /** Fails for a znode that no client can delete. */
  public static void refusePermanent(Shell shell, String path) throws CommandFailure {
    if (TreeDeletion.isPermanent(ConnectString.parse(shell.servers()).chroot(), path)) {
      throw new CommandFailure(
          ExitCode.REFUSED, path + " belongs to the servers, and can't be deleted.");
    }
  }

  private record Planned(String wouldDelete) {}

  public static void printPlanned(Shell shell, String path) throws Console.Stopped {
    if (shell.json()) {
      shell.printJson(new Planned(path));
    } else {
      shell.print("would delete " + path);
    }
  }

  private static final class Reporter implements TreeDeletion.Obstacles {
    private final Shell shell;

    /** Any other obstacle also leaves parents that aren't empty, and replaces this advice. */
    private Supplier<String> advice =
        () -> "Another client may be creating znodes. Run the command again.";

    Reporter(Shell shell) {
      this.shell = shell;
    }

    @Override
    public void unreadable(String path) {
      Trees.skipped(shell, path);
      advice = () -> Refusals.denied(shell, OpCode.GET_CHILDREN, path);
    }

    @Override
    public void refused(RuntimeException refusal) {
      if (!(ConclaveException.causeOf(refusal) instanceof RefusedException refused)) {
        return;
      }
      if (refused.error() == ErrorCode.NO_AUTH) {
        shell.tell("Insufficient permission : " + refused.path());
        advice = () -> Refusals.denied(shell, refused.op(), refused.path());
      } else if (refused.error() != ErrorCode.NOT_EMPTY) {
        advice = () -> String.valueOf(Explain.failure(refused).getMessage());
      }
    }
  }
}
