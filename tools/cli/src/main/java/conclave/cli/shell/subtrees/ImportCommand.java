package conclave.cli.shell.subtrees;

import conclave.admin.memory.Memory;
import conclave.admin.subtree.Action;
import conclave.admin.subtree.Change;
import conclave.admin.subtree.ExportContent;
import conclave.admin.subtree.Findings;
import conclave.admin.subtree.Import;
import conclave.admin.subtree.Plan;
import conclave.admin.subtree.SubtreeException;
import conclave.admin.subtree.TreePaths;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.OrderlyWrite;
import conclave.cli.common.PlanCheck;
import conclave.cli.common.PlanOutput;
import conclave.cli.common.SubtreeFailure;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(customSynopsis = "[-u] [-n] file [path]", header = "Create the znodes of an export file")
public final class ImportCommand implements ShellCommand {
  @Option(names = "-u", description = "Overwrite data and ACL of existing znodes.")
  boolean overwrite;

  @Option(
      names = {"-n", "--dry-run"},
      description = "Only print what would be done.")
  boolean dryRun;

  @Parameters(index = "0", paramLabel = "FILE", description = "The export.")
  String file = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PATH",
      description = "The target path. Default: the exported path.")
  @Nullable String path;

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    try (ExportContent content = read()) {
      String top = path == null ? content.top() : path;
      Import.Existing policy = overwrite ? Import.Existing.OVERWRITE : Import.Existing.FAIL;
      Trees.run(
          shell,
          session -> {
            try (Import job = new Import(session, content.znodes(), top, policy)) {
              refuseConflicts(job);
              PlanCheck.keepsWithdrawals(job.plan(), shell.target());
              job.notes().forEach(shell::tell);
              if (dryRun) {
                printPlan(shell, job.plan(), top);
              } else {
                write(shell, job);
              }
            }
          });
    }
  }

  private ExportContent read() throws CommandFailure, Console.Stopped {
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      return ExportContent.read(in, Memory.UNLIMITED);
    } catch (CancellationException e) {
      throw Console.Stopped.byInterrupt();
    } catch (SubtreeException e) {
      throw SubtreeFailure.of(e);
    } catch (IOException | IllegalArgumentException e) {
      String message =
          e instanceof NoSuchFileException
              ? "The file " + file + " does not exist."
              : e instanceof IllegalArgumentException
                  ? file + " is not a valid export file: " + e.getMessage() + "."
                  : "The file " + file + " can't be read: " + e.getMessage() + ".";
      throw new CommandFailure(ExitCode.USAGE, message, e);
    }
  }

  private static void refuseConflicts(Import job) throws CommandFailure {
    if (job.conflicts() > 0) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "Node already exists: "
              + job.firstConflict()
              + (job.conflicts() > 1 ? " and " + (job.conflicts() - 1) + " more" : "")
              + "; nothing was changed. Use -u to overwrite data and ACLs of existing znodes.");
    }
  }

  /** Like the result, the plan leaves out the ancestors of the top. */
  private static void printPlan(Shell shell, Plan plan, String top) throws Console.Stopped {
    for (Change change : plan) {
      for (Action action : change.actions()) {
        if (TreePaths.contains(top, change.path())) {
          shell.print(
              switch (action) {
                case SET_DATA -> "would set    " + change.path();
                case SET_ACL ->
                    "would setAcl " + change.path() + "  " + PlanOutput.aclChange(change);
                case SET_COUNTER ->
                    "would raise the counter of "
                        + change.path()
                        + " to "
                        + change.wanted().counter();
                default -> "would " + action.word() + " " + change.path();
              });
        }
      }
    }
  }

  private record Imported(int created, int set) {}

  private void write(Shell shell, Import job) throws Console.Stopped {
    OrderlyWrite.run(job::write, job::state, "with -u", shell::tell);
    for (Findings.Finding incomplete : job.plan().skipped()) {
      shell.tell(incomplete.path() + " is incomplete: " + incomplete.reason() + ".");
      shell.exitCode(ExitCode.REFUSED);
    }
    int created = job.plan().count(Action.CREATE) - job.ancestors();
    int set = overwrite ? job.existing() : 0;
    if (shell.json()) {
      shell.printJson(new Imported(created, set));
    } else {
      shell.print(created + " created, " + set + " set.");
    }
  }
}
