package conclave.compat.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.BlockingClient;
import conclave.client.Children;
import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.Refusal;
import conclave.compat.ServerProcess;
import conclave.compat.Target;
import conclave.harness.FrameRelay;
import conclave.harness.FrameRelay.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * A test of recipes under faults. It shares a server process of either kind with other tests, and
 * has an unused path for each test. Everything that it starts ends with the test. Add each subclass
 * to {@link OnZooKeeperTest}, which runs it with ZooKeeper's server.
 *
 * <p>Session timeouts are long, so that slow machines don't end sessions. To end the session of a
 * killed or paused process, use {@link #expire}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ParameterizedClass(name = "{0}")
@ArgumentsSource(FaultTest.Servers.class)
@Timeout(300)
@Tag("full")
public abstract class FaultTest {
  /** The session timeout of clients and actors, long enough for a busy machine. */
  static final int SESSION_MS = 20_000;

  /**
   * The timeout of sessions that must expire by themselves; the machine must not be paused for this
   * long.
   */
  static final int SHORT_SESSION_MS = 4_000;

  /** A client disconnects from a server that is silent for a third of this. */
  private static final int STALLED_SESSION_MS = 6_000;

  /** The number of steps that run in parallel; they mostly wait. */
  private static final int AT_ONCE = 8;

  private static final Duration SOON = Duration.ofSeconds(120);

  private final Deque<AutoCloseable> toClose = new ConcurrentLinkedDeque<>();

  /** The shared server. It has no default, so that a test that uses it too early fails. */
  @Parameter Target target;

  protected ServerProcess server;

  private ActorPool pool;

  /** A client with a reliable connection. */
  protected BlockingClient direct;

  /** A path that doesn't exist. */
  protected String path;

  protected Resource resource;

  /** Conclave, or ZooKeeper inside {@link OnZooKeeperTest}, unless a property selects one kind. */
  static final class Servers implements ArgumentsProvider {
    @Override
    public Stream<Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context) {
      List<Target> selected = Target.selected();
      boolean onZooKeeper =
          context.getRequiredTestClass().getEnclosingClass() == OnZooKeeperTest.class;
      return Stream.of(Arguments.of(selected.get(onZooKeeper ? 0 : selected.size() - 1)));
    }
  }

  @BeforeEach
  void prepare(TestInfo test) {
    pool = SharedProcesses.actors();
    server = serverOf(target);
    direct = client().blocking();
    path = "/" + test.getTestMethod().orElseThrow().getName() + "-" + System.nanoTime();
    resource = keep(new Resource());
  }

  @AfterEach
  void close() throws Exception {
    while (!toClose.isEmpty()) {
      toClose.pop().close();
    }
  }

  /** The server for the next test. */
  protected ServerProcess serverOf(Target kind) {
    return SharedProcesses.server(kind);
  }

  /** Closes it after the test. */
  protected <T extends AutoCloseable> T keep(T closeable) {
    toClose.push(closeable);
    return closeable;
  }

  protected ConclaveClient client() {
    return client(server.connectString());
  }

  protected ConclaveClient client(String connectString) {
    return keep(connect(connectString, SESSION_MS));
  }

  /** The client whose requests the relay disturbs. */
  protected ConclaveClient clientBehind(FrameRelay relay) {
    return keep(connect(relay.connectString(), relay.stalls() ? STALLED_SESSION_MS : SESSION_MS));
  }

  private static ConclaveClient connect(String connectString, int sessionTimeoutMs) {
    return ConclaveClient.connect(
            connectString, ClientOptions.defaults().withSessionTimeoutMs(sessionTimeoutMs))
        .join();
  }

  protected FrameRelay relay() {
    return keep(new FrameRelay(server::port));
  }

  /**
   * Runs a {@code main} method in a separate process, with these arguments: the server, the path,
   * the resource's port, and {@code more}.
   */
  protected ActorProcess actor(Class<?> main, String... more) {
    return actorVia(server.connectString(), main, more);
  }

  /** Like {@link #actor}, but connects to this address, such as that of a {@link FrameRelay}. */
  protected ActorProcess actorVia(String connectString, Class<?> main, String... more) {
    return actorWith(SESSION_MS, connectString, main, more);
  }

  /** Like {@link #actorVia}, with the session timeout {@link #SHORT_SESSION_MS}. */
  protected ActorProcess shortLived(String connectString, Class<?> main, String... more) {
    return actorWith(SHORT_SESSION_MS, connectString, main, more);
  }

  private ActorProcess actorWith(
      int sessionMs, String connectString, Class<?> main, String... more) {
    List<String> arguments =
        new ArrayList<>(List.of(connectString, path, Integer.toString(resource.port())));
    arguments.addAll(List.of(more));
    ActorProcess actor = pool.run(main, sessionMs, arguments.toArray(String[]::new));
    toClose.push(() -> end(actor));
    return actor;
  }

  /** Closes the newest session of a killed or paused actor on the server, as if it had expired. */
  protected void expire(ActorProcess actor) {
    List<String> sessions = linesOf("session", actor);
    server.endSession(Long.parseLong(sessions.get(sessions.size() - 1)));
  }

  /** A sequence of steps whose connections use the relay. */
  @FunctionalInterface
  protected interface Scenario {
    /**
     * Runs the scenario once.
     *
     * @param path doesn't exist yet; each run has its own
     */
    void run(FrameRelay relay, String path) throws Exception;
  }

  /**
   * Runs the scenario repeatedly, with a fault at its first request, then at its second, and so on,
   * until a run ends before the fault. Several runs are in progress at a time.
   *
   * @param scenario must create its clients through the relay, which counts their requests
   * @return the number of requests
   */
  protected int atEachStep(Fault fault, Scenario scenario) throws Exception {
    ExecutorService pool = Executors.newFixedThreadPool(AT_ONCE);
    try {
      for (int first = 1; first < 100; first += AT_ONCE) {
        List<Future<Boolean>> runs = new ArrayList<>();
        for (int step = first; step < first + AT_ONCE; step++) {
          int faulty = step;
          runs.add(pool.submit(() -> hasFault(fault, faulty, scenario)));
        }
        int steps = first - 1;
        boolean all = true;
        for (Future<Boolean> run : runs) {
          all &= run.get();
          steps += all ? 1 : 0;
        }
        if (!all) {
          return steps;
        }
      }
    } finally {
      pool.shutdownNow();
    }
    throw new AssertionError("the scenario has 100 requests or more");
  }

  /** Runs the scenario once; returns whether the fault occurred. */
  private boolean hasFault(Fault fault, int step, Scenario scenario) {
    try (FrameRelay relay = new FrameRelay(server::port)) {
      relay.injectAt(step, fault);
      try {
        scenario.run(relay, path + "-" + step);
      } catch (Exception | AssertionError e) {
        throw new AssertionError(fault + " at step " + step, e);
      }
      return relay.hasOccurred();
    }
  }

  /** The result of a future, with a time limit. */
  protected static <T> T soon(CompletableFuture<T> future) throws Exception {
    return future.get(SOON.toSeconds(), TimeUnit.SECONDS);
  }

  /** The names of a znode's children; none if it doesn't exist. */
  protected List<String> children(String of) {
    Children found = direct.await(direct.async().getChildren(of)).orNullIf(Refusal.NO_NODE);
    return found == null ? List.of() : found.names();
  }

  protected void awaitChildren(String of, int count) {
    Awaitility.await()
        .atMost(SOON)
        .pollInterval(Duration.ofMillis(10))
        .untilAsserted(() -> assertThat(children(of)).hasSize(count));
  }

  /** Ends an actor before the end of the test. */
  protected void end(ActorProcess actor) throws InterruptedException {
    pool.giveBack(actor);
  }

  /** Waits until the actors, which start in parallel, have connected. */
  protected static void awaitReady(ActorProcess... actors) throws InterruptedException {
    for (ActorProcess actor : actors) {
      actor.await("ready");
    }
  }

  /** The rest of all lines that begin with a word, from these actors. */
  protected static List<String> linesOf(String word, ActorProcess... actors) {
    return linesOf(word, List.of(actors));
  }

  protected static List<String> linesOf(String word, List<ActorProcess> actors) {
    List<String> all = new ArrayList<>();
    for (ActorProcess actor : actors) {
      for (String line : actor.lines()) {
        if (line.startsWith(word + " ")) {
          all.add(line.substring(word.length() + 1));
        }
      }
    }
    return all;
  }

  protected static void until(BooleanSupplier condition) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(10))
        .until(condition::getAsBoolean);
  }

  /** Waits until an actor has printed this many more lines that begin with {@code word}. */
  protected static void untilMore(ActorProcess actor, String word, int lines) {
    int before = linesOf(word, actor).size();
    until(() -> linesOf(word, actor).size() >= before + lines);
  }

  /** The number of all clients' watches on the server. */
  protected int watches() throws Exception {
    // Unlike wchs, this includes child watches.
    return server
        .word("mntr")
        .lines()
        .filter(line -> line.startsWith("zk_watch_count"))
        .mapToInt(line -> Integer.parseInt(line.split("\t")[1]))
        .findFirst()
        .orElseThrow();
  }

  protected void awaitAnyWatch() {
    Awaitility.await().atMost(SOON).until(() -> watches() > 0);
  }

  /** Waits until this number of children has data watches. */
  protected void awaitWatchedBelow(String of, int count) {
    Awaitility.await()
        .atMost(SOON)
        .until(() ->
            server.word("wchp").lines().filter(line -> line.startsWith(of + "/")).count() == count);
  }

  protected void awaitWatches(int count) {
    Awaitility.await().atMost(SOON).until(() -> watches() == count);
  }
}
