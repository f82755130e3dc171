package conclave.cli.demo;

import static conclave.admin.text.Amounts.counted;
import static conclave.admin.text.Amounts.duration;
import static conclave.admin.text.Amounts.number;

import conclave.admin.activity.HotPath;
import conclave.admin.keys.KeyException;
import conclave.admin.text.Sizes;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.Program;
import conclave.cli.ensemble.EnsembleArchive;
import conclave.cli.ensemble.EnsembleDialog;
import conclave.cli.server.ServerCommand;
import conclave.client.ConclaveException;
import conclave.history.Changes;
import conclave.history.HistoryException;
import conclave.history.LastChange;
import conclave.launch.LaunchException;
import conclave.launch.demo.Backlog;
import conclave.launch.demo.Count;
import conclave.launch.demo.Flood;
import conclave.launch.demo.Shop;
import conclave.launch.demo.Waits;
import conclave.launch.ensemble.MemberProcess;
import conclave.launch.ensemble.RunningEnsemble;
import conclave.protocol.Zxid;
import conclave.server.admin.DaemonThreads;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** The demo's steps. Each prints what it has measured, and fails if its check does. */
final class DemoSteps {
  static final List<String> WORDS = List.of("kill leader", "flood", "fill", "oops");

  private static final Duration FLOOD = Duration.ofSeconds(5);
  private static final Duration CALM = Duration.ofSeconds(1);
  private static final Duration LONGEST_WAIT = Duration.ofMinutes(2);
  private static final long POLL_MS = 100;
  private static final int FULL_ROUNDS = 20;
  private static final int MESSAGE_BYTES = 1_000;

  private final Program program;
  private final RunningEnsemble ensemble;
  private final EnsembleDialog dialog;
  private final Shop shop;
  private final String console;
  private final PrintStream out;
  private Map<String, String> deleted = Map.of();
  private List<String> undoCommand = List.of();

  DemoSteps(
      Program program,
      RunningEnsemble ensemble,
      EnsembleDialog dialog,
      Shop shop,
      String console,
      PrintStream out) {
    this.program = program;
    this.ensemble = ensemble;
    this.dialog = dialog;
    this.shop = shop;
    this.console = console;
    this.out = out;
  }

  Shop shop() {
    return shop;
  }

  /** Returns how many servers must serve, so that a quorum remains during a step. */
  static int serversFor(String word) {
    return word.equals("kill leader") ? 3 : 2;
  }

  /** Runs one of {@link #WORDS}. */
  void run(String word) throws CommandFailure, InterruptedException {
    try {
      switch (word) {
        case "kill leader" -> killLeader();
        case "flood" -> flood();
        case "fill" -> fill();
        default -> oops();
      }
    } catch (ConclaveException | KeyException | CompletionException | IOException e) {
      throw failure("The step has failed", e);
    } catch (LaunchException e) {
      throw new CommandFailure(ExitCode.REFUSED, e.text(), e);
    }
  }

  static CommandFailure failure(String what, Throwable e) {
    String reason = String.valueOf(ConclaveException.causeOf(e).getMessage());
    return new CommandFailure(
        ExitCode.REFUSED, what + ": " + reason.replaceAll("\\.?$", "") + ".", e);
  }

  private void killLeader()
      throws CommandFailure, LaunchException, IOException, InterruptedException {
    MemberProcess leader = dialog.awaitServing(false).orElseThrow();
    int id = leader.member().id();
    shop.returnTo(id);
    long killedNanos = System.nanoTime();
    leader.killAndWait();
    out.printf("Killed the leader, server %s, with signal 9.%n", id);
    Count count;
    try {
      count = count();
    } finally {
      leader.start();
    }
    out.printf(
        "Its clients reconnected and waited at most %s; the other clients at most %s.%n",
        duration(shop.waitsSince(killedNanos, own -> own == id).longestMs()),
        duration(shop.waitsSince(killedNanos, other -> other != id).longestMs()));
    out.printf(
        "%s acknowledged, %s read back from znodes and keys: %s lost, %s doubled.%n",
        counted(count.acknowledged(), "write"),
        number(count.stored()),
        number(count.lost()),
        number(count.doubled()));
    int successor = dialog.awaitServing(false).orElseThrow().member().id();
    shop.returnTo(id);
    out.printf("Server %s has restarted, and server %s leads.%n", id, successor);
    look("the election", "");
    check(
        count.isExact(),
        "the stored numbers differ from the acknowledged writes. That is expected only if you have"
            + " changed /shop/orders or parcels/ yourself");
  }

  /** The writers wait for a quorum without a limit. */
  private Count count() throws CommandFailure, InterruptedException {
    FutureTask<Count> count = new FutureTask<>(shop::count);
    DaemonThreads.named("conclave-demo-count").newThread(count).start();
    try {
      return count.get(LONGEST_WAIT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw failure("The count can't be read back", Objects.requireNonNullElse(e.getCause(), e));
    } catch (TimeoutException e) {
      throw new CommandFailure(ExitCode.REFUSED, "Check failed: writes haven't resumed.", e);
    }
  }

  private void flood() throws CommandFailure, InterruptedException {
    out.printf("A noisy client writes as fast as it can, for up to %s s.%n", FLOOD.toSeconds());
    long calmNanos = System.nanoTime();
    Thread.sleep(CALM.toMillis());
    Waits before = shop.waitsSince(calmNanos, id -> true);
    long beganNanos = System.nanoTime();
    Flood flood = Flood.send(ensemble.target(), FLOOD);
    Waits during = shop.waitsSince(beganNanos, id -> true);
    out.printf(
        "It has stopped. Its %s writes a second waited %s each (median).%n",
        number(flood.writesPerSecond()), duration(flood.waits().medianMs()));
    out.printf(
        "The shop's writes waited %s beside it (at most %s), and %s without it.%n",
        duration(during.medianMs()), duration(during.longestMs()), duration(before.medianMs()));
    List<HotPath.Share> shares =
        Flood.inTop(ensemble.target()).map(HotPath::shares).orElse(List.of());
    check(
        !shares.isEmpty() && shares.get(0).client().user().equals(Flood.SENDER),
        "conclave top doesn't name the sender");
    out.printf("\"conclave top hot\" names the sender: %s.%n", shares.get(0).client().name());
    look("the flood", "#/traffic");
  }

  private void fill() throws CommandFailure, InterruptedException {
    out.printf(
        "The queue %s has no consumer, and fills the tree's %s.%n",
        Backlog.PATH, Sizes.text(Backlog.TREE_BYTES));
    try (Backlog queue = new Backlog(ensemble.target())) {
      check(queue.fill(), "the servers don't refuse the queue");
      long writes = shop.writes();
      long failures = shop.failures();
      for (int i = 0; i < FULL_ROUNDS; i++) {
        queue.offer(MESSAGE_BYTES);
        shop.storeInvoice(MESSAGE_BYTES);
        Thread.sleep(POLL_MS);
      }
      long failed = shop.failures() - failures;
      out.printf(
          "The servers have accepted %s, and refused %s.%n",
          counted(queue.messages(), "message"), number(queue.refusals()));
      out.printf(
          "In the full tree, the shop has stored %s and made %s, with %s.%n",
          counted(FULL_ROUNDS, "new invoice"),
          counted(shop.writes() - writes, "other write"),
          counted(failed, "failure"));
      check(failed == 0, "the shop has had failures beside the full queue");
    }
    out.println("Deleted the queue, so the tree has space again.");
    look("the refusals", "#/traffic?by=failures");
  }

  private void oops() throws CommandFailure, InterruptedException {
    Map<String, String> settings = shop.settings();
    if (settings.isEmpty() && undoCommand.isEmpty()) {
      out.printf("%s has no settings to delete.%n", Shop.CONFIG);
      return;
    }
    if (settings.isEmpty()) {
      out.printf("%s is already deleted.", Shop.CONFIG);
    } else {
      deleted = settings;
      undoCommand = deleteSettings();
      out.printf("Deleted %s with its %s.", Shop.CONFIG, counted(settings.size(), "setting"));
    }
    out.println(" To bring it back, run this in another terminal:");
    out.printf("  %s %s%n", ServerCommand.commandName(), forShell(undoCommand));
    look("the deletion, and undo it,", "#/history?path=" + Shop.CONFIG);
  }

  /** Returns the undo. It names a zxid, because a second "before last" would revert the first. */
  private List<String> deleteSettings() throws CommandFailure, InterruptedException {
    long createdZxid = shop.deleteSettings();
    long deadlineNanos = System.nanoTime() + LONGEST_WAIT.toNanos();
    Optional<Long> zxid;
    while ((zxid = loggedDeletion(createdZxid)).isEmpty()) {
      check(System.nanoTime() - deadlineNanos < 0, "the deletion is missing from the log");
      Thread.sleep(POLL_MS);
    }
    String servers = ensemble.layout().connectString();
    String data = ensemble.longestRunning().member().data().toString();
    String point = "before " + Zxid.hex(zxid.get());
    return List.of("undo", Shop.CONFIG, servers, "--yes", "--to", point, "--from", data);
  }

  private static String forShell(List<String> words) {
    return words.stream()
        .map(word -> word.matches("[\\w/.,:-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" "))
        .replace(" --yes ", " \\\n    --yes ");
  }

  /** Runs the command that {@code oops} has printed, and compares the settings. */
  void undo() throws CommandFailure {
    out.println("\nRunning that command:");
    int exitCode = program.execute(undoCommand);
    check(exitCode == ExitCode.DONE && shop.settings().equals(deleted), "settings are missing");
    out.printf("All %s are back, with their values.%n", counted(deleted.size(), "setting"));
  }

  /** Returns the deletion's first zxid. A member's log may lag behind the quorum's. */
  private Optional<Long> loggedDeletion(long afterZxid) throws CommandFailure {
    try {
      return LastChange.ofSubtree(new EnsembleArchive(ensemble), Shop.CONFIG)
          .filter(last -> last.header().zxid() > afterZxid)
          .filter(last -> last.change().path().equals(Shop.CONFIG))
          .filter(last -> last.change().operation() == Changes.Operation.DELETE)
          .map(LastChange::firstZxid);
    } catch (HistoryException e) {
      throw failure("The log can't be read", e);
    }
  }

  private void look(String what, String page) {
    if (console.startsWith("http")) {
      out.printf("See %s at %s%s%n", what, console, page);
    }
  }

  private static void check(boolean holds, String otherwise) throws CommandFailure {
    if (!holds) {
      throw new CommandFailure(ExitCode.REFUSED, "Check failed: " + otherwise + ".");
    }
  }
}
