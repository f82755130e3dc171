package conclave.cli.history;

import conclave.admin.target.Target;
import conclave.admin.text.Moment;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.Explain;
import conclave.cli.common.HistoryFailure;
import conclave.cli.common.Progress;
import conclave.cli.coordination.SessionOptions;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.history.HistoryException;
import conclave.history.Subtree;
import conclave.history.UndoPlan;
import conclave.history.UndoPlan.Action;
import conclave.history.UndoPlan.Step;
import conclave.history.UndoWriter;
import conclave.keyspace.KeyRange;
import conclave.state.StateMachine;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code conclave undo}. */
@Command(
    name = "undo",
    header = "Bring a subtree back to an earlier moment",
    description =
        "Shows the plan and asks before it writes. Restores data and ACLs, and deletes znodes "
            + "that were created after the moment. Ephemerals are left out. Znodes that change "
            + "meanwhile are named and not overwritten; the exit code is then 1. An interrupted "
            + "undo can be repeated.",
    footer = {
      "  conclave undo /app --to \"10m ago\" --from /var/lib/conclave zk1:2181",
      "  conclave undo /app --to \"before 0x1f\" --from data --dry-run zk1:2181"
    })
public final class UndoCommand implements Callable<Integer> {

  @Parameters(
      index = "0",
      paramLabel = "PATH",
      description = "The top of the subtree, a key or a prefix.")
  String typed = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "HOSTS",
      description =
          "The ensemble, without a chroot. Default: as for --server. For keys also etcd's ports.")
  @Nullable String hosts;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "MOMENT",
      description = "The state to restore: " + Moment.FORMS + ".")
  String to = "";

  @Option(names = "--dry-run", description = "Only print the complete plan.")
  boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Don't ask.")
  boolean yes;

  @Option(
      names = "--force",
      description = "Also revert changes that are later than the end of --from.")
  boolean force;

  @Mixin SourceOptions source = new SourceOptions();
  @Mixin KeyOptions keys = new KeyOptions();
  @Mixin SessionOptions session = new SessionOptions();

  @Override
  public Integer call() throws CommandFailure {
    KeyRange range = keys.range(typed);
    UndoDialog dialog = new UndoDialog(dryRun, yes);
    boolean isComplete =
        HistoryFailure.explained(
            () -> range == null ? undoZnodes(dialog) : undoKeys(range, dialog));
    return isComplete ? ExitCode.DONE : ExitCode.REFUSED;
  }

  private boolean undoZnodes(UndoDialog dialog) throws CommandFailure, HistoryException {
    String top = SourceOptions.path(typed);
    String servers = hosts == null ? session.servers() : hosts;
    if (servers.matches("[^/]*/[^/].*")) {
      throw new CommandFailure(
          ExitCode.USAGE, "Remove the chroot from " + servers + ", and put it in front of PATH.");
    }
    StateMachine state = source.stateAt(to);
    var past = Subtree.withAncestors(state, top);
    state.release();
    try (ConclaveClient client = session.connect(servers)) {
      UndoPlan plan = UndoPlan.prepare(source.open(), past, top, client, force);
      List<Step> steps = plan.steps();
      dialog.print("Plan for " + top + " on " + servers + ":");
      for (Action action : Action.values()) {
        dialog.show(
            action.word,
            steps.stream().filter(step -> step.action() == action).map(Step::path).toList());
      }
      plan.skipped().forEach(dialog::skip);
      String lost =
          "ephemerals, zxids, times, versions, and the exact counters of sequential znodes";
      boolean isConfirmed =
          dialog.confirm(steps.size(), plan.skipped().values(), lost, state.lastAppliedZxid());
      return (!isConfirmed || write(client, plan, dialog)) && plan.skipped().isEmpty();
    } catch (CompletionException e) {
      throw SessionOptions.explained(e);
    } catch (ConclaveException e) {
      throw Explain.failure(e);
    }
  }

  private static boolean write(ConclaveClient client, UndoPlan plan, UndoDialog dialog) {
    List<Step> steps = plan.steps();
    Map<String, String> refused = new TreeMap<>();
    UndoWriter writer = new UndoWriter(client, refused);
    Progress progress = Progress.onTerminal();
    try {
      writer.write(
          plan,
          done -> progress.show(done, steps.size(), done + " of " + steps.size() + " changes"));
    } finally {
      progress.clear();
      dialog.report(writer.written(), steps.size(), refused);
    }
    return refused.isEmpty();
  }

  private boolean undoKeys(KeyRange range, UndoDialog dialog)
      throws CommandFailure, HistoryException {
    Target target = hosts == null ? session.target() : session.target().at(hosts);
    return new UndoOfKeys(source, to, force, dialog).run(target, typed, range);
  }
}
