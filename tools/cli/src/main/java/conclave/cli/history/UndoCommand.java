package conclave.cli.history;

import conclave.admin.connection.Target;
import conclave.admin.memory.Memory;
import conclave.admin.subtree.DirectSession;
import conclave.admin.subtree.Plan;
import conclave.admin.subtree.PlanWriter;
import conclave.admin.subtree.SubtreeException;
import conclave.admin.subtree.TreeSession;
import conclave.admin.text.Moment;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.HistoryFailure;
import conclave.cli.common.OrderlyWrite;
import conclave.cli.common.PathText;
import conclave.cli.common.PlanCheck;
import conclave.cli.common.Progress;
import conclave.cli.common.SubtreeFailure;
import conclave.cli.common.TargetOptions;
import conclave.cli.common.VisibleText;
import conclave.cli.coordination.SessionOptions;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.history.HistoryException;
import conclave.history.LastChange;
import conclave.history.PastSubtree;
import conclave.history.RecursiveDeletions;
import conclave.history.UndoPlan;
import conclave.keyspace.KeyRange;
import conclave.protocol.TxnHeader;
import conclave.protocol.Zxid;
import conclave.state.StateMachine;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code conclave undo}. */
@Command(
    name = "undo",
    header = "Bring a subtree back to an earlier point in time",
    description =
        "Shows the plan and asks before it writes. Restores data, ACLs and counters, and deletes znodes "
            + "that were created after that point. Ephemerals are left out. Znodes that change "
            + "meanwhile are named and not overwritten; the exit code is then 1. An interrupted "
            + "undo can be repeated, with the zxid that it names as --to.",
    footer = {
      "  conclave undo /app --to \"before last\" --from data",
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
      paramLabel = "POINT",
      description =
          "The point in time to restore: "
              + Moment.FORMS
              + ". \"before last\" reverts the last change of PATH.")
  String to = "";

  @Option(
      names = {"-n", "--dry-run"},
      description = "Only print the complete plan.")
  boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Don't ask.")
  boolean yes;

  @Option(names = "--json", description = "Print the plan and the result as JSON.")
  boolean json;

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
    if (json && !yes && !dryRun) {
      throw new CommandFailure(ExitCode.USAGE, "--json can't ask; add --yes or --dry-run.");
    }
    try (UndoDialog dialog = new UndoDialog(json, dryRun, yes)) {
      boolean isComplete =
          HistoryFailure.explained(
              () -> range == null ? undoZnodes(dialog) : undoKeys(range, dialog));
      return isComplete ? ExitCode.DONE : ExitCode.REFUSED;
    }
  }

  private Target target() throws CommandFailure {
    return hosts == null ? session.target() : session.target().at(hosts);
  }

  private boolean undoZnodes(UndoDialog dialog) throws CommandFailure, HistoryException {
    String top = PathText.valid(typed);
    Target target = target();
    if (target.servers().matches("[^/]*/[^/].*")) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "Remove the chroot from " + target.servers() + ", and put it in front of PATH.");
    }
    if (!isBeforeLast()) {
      return undoZnodes(dialog, target, top, to);
    }
    var last = required(LastChange.ofSubtree(source.open(), top));
    // Other clients may have written beside the subtree while it was deleted.
    String changed = last.endsSeries() ? last.change().path() : top;
    return undoZnodes(dialog, target, changed, before(last, new ChangeText(false)::of));
  }

  private boolean undoZnodes(UndoDialog dialog, Target target, String top, String moment)
      throws CommandFailure, HistoryException {
    StateMachine state = source.stateAt(moment);
    Progress progress = Progress.onTerminal();
    try (PastSubtree past = PastSubtree.of(state, top, Memory.UNLIMITED);
        ConclaveClient client = TargetOptions.connect(target)) {
      state.release();
      RecursiveDeletions.warningAt(source.open(), top, state.lastAppliedZxid())
          .map(VisibleText::of)
          .ifPresent(System.err::println);
      TreeSession tree = DirectSession.of(target, client, progress::showCount);
      try (Plan plan = UndoPlan.prepare(source.open(), past, tree, force)) {
        progress.clear();
        PlanCheck.keepsWithdrawals(plan, target);
        dialog.begin(top, target.servers());
        dialog.show(plan);
        dialog.beginSkipped();
        plan.skipped().forEach(finding -> dialog.skip(finding.path(), finding.reason()));
        String lost = "ephemerals, zxids, times and versions";
        boolean isConfirmed = dialog.confirm(plan.steps(), lost, state.lastAppliedZxid());
        return (!isConfirmed || write(tree, plan, state.lastAppliedZxid(), dialog, progress))
            && plan.skipped().count() == 0;
      }
    } catch (CompletionException | CancellationException | ConclaveException | SubtreeException e) {
      throw SubtreeFailure.of(e);
    } finally {
      progress.clear();
    }
  }

  private static boolean write(
      TreeSession tree, Plan plan, long zxid, UndoDialog dialog, Progress progress) {
    Map<String, String> refused = new TreeMap<>();
    PlanWriter writer =
        new PlanWriter(
            tree,
            plan,
            PlanWriter.Mode.COMPARE_AND_CONTINUE,
            PlanWriter.MOST_COUNTER_STEPS,
            refused::putIfAbsent);
    try {
      OrderlyWrite.run(
          writer::write,
          writer::state,
          "with --to " + Zxid.hex(zxid),
          message -> {
            progress.clear();
            System.err.println(message);
          });
    } finally {
      progress.clear();
      dialog.report(writer.written(), plan.steps(), refused);
    }
    return refused.isEmpty();
  }

  private boolean undoKeys(KeyRange range, UndoDialog dialog)
      throws CommandFailure, HistoryException {
    ChangeText text = new ChangeText(false);
    String moment =
        isBeforeLast()
            ? before(
                required(LastChange.ofKeys(source.open(), range)),
                (session, event) -> text.of(event))
            : to;
    return new UndoOfKeys(source, moment, force, dialog).run(target(), typed, range);
  }

  private boolean isBeforeLast() {
    return to.strip().matches("(?i)before +last");
  }

  private <T> LastChange<T> required(Optional<LastChange<T>> found) throws CommandFailure {
    return found.orElseThrow(() ->
        new CommandFailure(ExitCode.REFUSED, "The log has no change of " + typed + " to undo."));
  }

  /** Prints the last change on standard error, and returns the moment before it. */
  private static <T> String before(LastChange<T> last, BiFunction<Long, T, String> text) {
    TxnHeader header = last.header();
    System.err.println(
        VisibleText.of(
            "Last change: %s  %s  %s"
                .formatted(
                    Zxid.hex(header.zxid()),
                    Moment.text(header.timeMs()),
                    text.apply(header.clientId(), last.change()))));
    if (last.endsSeries()) {
      System.err.println(
          "It ends a recursive deletion that began with " + Zxid.hex(last.firstZxid()) + ".");
    }
    return "before " + Zxid.hex(last.firstZxid());
  }
}
