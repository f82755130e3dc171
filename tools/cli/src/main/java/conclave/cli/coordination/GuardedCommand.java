package conclave.cli.coordination;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.Denial;
import conclave.cli.common.DurationOption;
import conclave.cli.common.ExitCode;
import conclave.cli.common.VisibleText;
import conclave.client.ConclaveClient;
import conclave.client.RefusedException;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import conclave.recipes.Contender;
import conclave.recipes.Held;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The common part of commands that run another command under a lock, an election or a barrier. */
public abstract class GuardedCommand implements Callable<Integer> {
  /** EX_TEMPFAIL of sysexits.h: a temporary failure, after which a retry may succeed. */
  static final int LOST = 75;

  private static final int SILENCE_MS = 1_000;

  /** The same exit code as that of flock(1). */
  static final int CONFLICT = 1;

  @Mixin SessionOptions session = new SessionOptions();

  @Option(
      names = {"-w", "--wait", "--timeout"},
      paramLabel = "DURATION",
      converter = DurationOption.Seconds.class,
      order = 10,
      description = "Give up after this time, such as 0.5 (seconds) or 2m. Default: never.")
  @Nullable Duration waitLimit;

  @Option(
      names = {"-E", "--conflict-exit-code"},
      paramLabel = "N",
      order = 12,
      description = "Exit code for giving up. Default: 1.")
  int conflictExitCode = CONFLICT;

  @Parameters(
      index = "0",
      paramLabel = "PATH",
      description = "Path of the lock, election or barrier; created if it doesn't exist.")
  String path = "";

  private final PassedSignals signals = new PassedSignals();
  @Spec @Nullable CommandSpec spec;
  private boolean ownsProcess;
  private @Nullable Subreaper subreaper;

  /**
   * Declares that no other code in this JVM starts processes, so this command may reap them all.
   */
  public final void ownProcess() {
    ownsProcess = true;
  }

  private String name() {
    return spec == null ? "conclave" : spec.qualifiedName();
  }

  final PassedSignals signals() {
    return signals;
  }

  /** The time limit for waiting; null for none. */
  @Nullable Duration patience() {
    return waitLimit == null || waitLimit.isNegative() ? null : waitLimit;
  }

  @Override
  public Integer call() throws CommandFailure, InterruptedException {
    // Options end at the path, so the parser leaves a "--" behind it in the command.
    if (!command().isEmpty() && command().get(0).equals("--")) {
      command().remove(0);
    }
    String problem = Paths.problem(path);
    if (problem != null) {
      throw new CommandFailure(ExitCode.USAGE, "\"" + path + "\": " + problem + ".");
    }
    signals.handle();
    if (ownsProcess && !command().isEmpty()) {
      subreaper = Subreaper.become(this::say);
    }
    try (ConclaveClient client = session.connect()) {
      return runOrExplain(client);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, e.getMessage() + ".", e);
    } catch (CompletionException e) {
      throw SessionOptions.explained(e);
    }
  }

  private int runOrExplain(ConclaveClient client) throws CommandFailure, InterruptedException {
    try {
      return run(client);
    } catch (CompletionException e) {
      if (e.getCause() instanceof RefusedException refused
          && refused.error() == ErrorCode.NO_AUTH) {
        Denial denial = Denial.of(client, refused.op(), refused.path());
        throw new CommandFailure(ExitCode.REFUSED, denial.message(refused.path()), e);
      }
      throw e;
    }
  }

  /**
   * Prints the holders of the lock, or the leader, one per line.
   *
   * @return 0, or 1 if there is no holder or leader
   */
  final int show(ConclaveClient client, boolean json) {
    Holders holders = Holders.at(client, path).join();
    if (json) {
      System.out.println(holders.json());
    } else {
      holders.each().forEach(holder -> System.out.println(VisibleText.of(holder.text())));
    }
    return holders.each().isEmpty() ? CONFLICT : 0;
  }

  /**
   * Warns if the path has contenders of a recipe that ignores this one. The command doesn't wait
   * for the answer, but the release follows it on the same connection.
   */
  final void warnOfOtherRecipes(ConclaveClient client, Contender.Kind own) {
    Holders.contenders(client, path)
        .thenAccept(all ->
            all.stream()
                .filter(each -> !own.queuesWith(each.kind()))
                .map(each -> recipe(each.kind()))
                .distinct()
                .forEach(other ->
                    say(
                        "warning: %s is also in use as %s, which doesn't exclude this command"
                            .formatted(path, other))));
  }

  private static String recipe(Contender.Kind kind) {
    return switch (kind) {
      case LOCK, READ, WRITE, KAZOO_LOCK, KAZOO_READ -> "a lock";
      case LATCH -> "an election";
      case LEASE -> "a semaphore";
    };
  }

  /** Returns the default name of this contender: host name and process id. */
  static String ownName() {
    String process = "-" + ProcessHandle.current().pid();
    try {
      return InetAddress.getLocalHost().getHostName() + process;
    } catch (UnknownHostException e) {
      return "localhost" + process;
    }
  }

  /** Checks that a command was given, which only {@code --show} doesn't need. */
  final void requireCommand(List<String> command, boolean json) throws CommandFailure {
    if (json) {
      throw new CommandFailure(ExitCode.USAGE, "--json requires --show.");
    }
    if (command.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE, "Missing required parameter: COMMAND. See \"" + name() + " --help\".");
    }
  }

  /** The words after the path; mutable. */
  abstract List<String> command();

  /** Runs the command and returns the exit code. */
  abstract int run(ConclaveClient client) throws CommandFailure, InterruptedException;

  /**
   * Waits for the lock, the election or the barrier, and reports the reason.
   *
   * @param waiting the future to wait for; a signal cancels it
   * @param reason printed if it takes longer than a second
   * @throws CommandFailure after a signal
   */
  final <T> T await(CompletableFuture<T> waiting, Supplier<CompletableFuture<String>> reason)
      throws CommandFailure {
    try {
      waitFor(CompletableFuture.anyOf(waiting, signals.endOfWait()), reason);
      if (!waiting.isDone()) {
        waiting.cancel(true);
        signals.throwIfEnded(name());
      }
      return waiting.join();
    } catch (CancellationException e) {
      throw new IllegalStateException("cancelled without a signal", e);
    }
  }

  /** Prints the reason if it takes longer than a second. */
  private void waitFor(CompletableFuture<?> end, Supplier<CompletableFuture<String>> reason) {
    try {
      end.get(SILENCE_MS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      reason.get().thenAccept(this::say);
      end.join();
    } catch (ExecutionException | InterruptedException e) {
      // join() reports the failure, and nothing interrupts the thread of a command.
      end.join();
    }
  }

  /** Returns a message with the holder or leader that this command waits for. */
  final CompletableFuture<String> holder(ConclaveClient client) {
    return Holders.at(client, path)
        .thenApply(holders ->
            "waiting for "
                + path
                + (holders.each().isEmpty() ? "" : ", held by " + holders.each().get(0).text()));
  }

  final int gaveUp(String what) {
    say(what);
    return conflictExitCode;
  }

  final void say(String what) {
    System.err.println(VisibleText.of(name() + ": " + what + "."));
  }

  /** Runs the command and releases the lock. Returns {@link #LOST} if the lock was lost. */
  final int runUnder(ConclaveClient client, Held held, LossOptions loss, List<String> command)
      throws CommandFailure, InterruptedException {
    try (held) {
      Map<String, String> environment = environment(client);
      environment.put("CONCLAVE_TOKEN", Long.toString(held.token()));
      Child child;
      Watchdog watchdog;
      try {
        child = start(command, environment, loss.onLoss);
        watchdog = loss.watchdog(held, child, client.sessionTimeoutMs(), this::say);
        watchdog.start();
      } catch (OutOfMemoryError noThread) {
        // The command may be running, and must end before the release.
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        throw noThread;
      }
      int code = child.await(this::say);
      signals.stopForwarding();
      watchdog.stop();
      return watchdog.hasFired() && loss.onLoss != OnLoss.ignore ? LOST : code;
    }
  }

  /** Starts the command, and forwards signals to it from then on. */
  final Child start(List<String> command, Map<String, String> environment, OnLoss onCrash)
      throws CommandFailure {
    return signals.passTo(() -> Child.start(command, environment, subreaper, onCrash), name());
  }

  final Map<String, String> environment(ConclaveClient client) {
    Map<String, String> environment = new LinkedHashMap<>();
    environment.put("CONCLAVE_PATH", path);
    environment.put("CONCLAVE_SESSION", "0x" + Long.toHexString(client.sessionId()));
    return environment;
  }

  /** Adapts a recipe that waits without a time limit to the result type of one with a limit. */
  static CompletableFuture<Optional<Held>> always(CompletableFuture<Held> acquisition) {
    CompletableFuture<Optional<Held>> result = acquisition.thenApply(Optional::of);
    result.whenComplete((held, failure) -> {
      if (result.isCancelled()) {
        acquisition.cancel(true);
      }
    });
    return result;
  }
}
