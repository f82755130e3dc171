package conclave.recipes;

import static org.awaitility.Awaitility.await;

import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.SessionState;
import conclave.harness.FrameRelay;
import conclave.testkit.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Repeats a scenario and breaks the client's connection at another request each time, before or
 * after the server handles it. The client reconnects immediately, or after its session has expired.
 */
final class Cuts {
  /** The timeout of sessions that must expire. */
  private static final int SHORT_SESSION_MS = 600;

  /** The timeout of sessions that must not expire, on a slow machine either. */
  private static final int LONG_SESSION_MS = 20_000;

  private static final int PARALLEL = 16;

  /** A request number that no scenario reaches. */
  private static final int UNCUT = 1_000_000;

  /** Operations and assertions on a client that may lose its connection at any request. */
  @FunctionalInterface
  interface Scenario {
    /**
     * @param name unique for each run, for paths
     */
    void run(ConclaveClient fragile, String name) throws Exception;
  }

  private Cuts() {}

  /** Starts a server that permits such short sessions. */
  static TestServer startServer() {
    return TestServer.start("tickTime=50", "minSessionTimeout=100", "maxSessionTimeout=40000");
  }

  static ConclaveClient client(String connectString, int sessionTimeoutMs) {
    return ConclaveClient.connect(
            connectString, ClientOptions.defaults().withSessionTimeoutMs(sessionTimeoutMs))
        .join();
  }

  /**
   * Runs the scenario once for each possible cut. Many runs are concurrent, since they mostly wait.
   */
  static void everywhere(TestServer server, boolean loseSession, Scenario scenario)
      throws Exception {
    int requests = run(server, false, scenario, FrameRelay.Where.BEFORE_THE_SERVER, UNCUT);
    ExecutorService threads = Executors.newFixedThreadPool(PARALLEL);
    try {
      List<Future<Integer>> runs = new ArrayList<>();
      for (FrameRelay.Where where : FrameRelay.Where.values()) {
        for (int request = 1; request <= requests; request++) {
          int at = request;
          runs.add(threads.submit(() -> run(server, loseSession, scenario, where, at)));
        }
      }
      for (Future<Integer> run : runs) {
        run.get();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  /** Returns the number of requests. */
  private static int run(
      TestServer server,
      boolean loseSession,
      Scenario scenario,
      FrameRelay.Where where,
      int request)
      throws Exception {
    String name = "at-" + request + "-" + where + (loseSession ? "-lost" : "");
    Queue<SessionState> states = new ConcurrentLinkedQueue<>();
    try (FrameRelay relay = new FrameRelay(server::port);
        ConclaveClient client =
            client(relay.connectString(), loseSession ? SHORT_SESSION_MS : LONG_SESSION_MS)) {
      client.onSession(event -> states.add(event.state()));
      relay.cutAt(request, where, loseSession);
      Thread healer = new Thread(() -> heal(relay, states), "healer");
      healer.setDaemon(true);
      healer.start();
      try {
        scenario.run(client, name);
      } catch (Throwable e) {
        throw new AssertionError("cut " + name + ", states " + states, e);
      } finally {
        healer.interrupt();
      }
      return relay.requests();
    }
  }

  /** Restores the network when the session is lost. */
  private static void heal(FrameRelay relay, Queue<SessionState> states) {
    try {
      await().atMost(Duration.ofMinutes(1)).until(() -> states.contains(SessionState.LOST));
      relay.open();
    } catch (RuntimeException e) {
      // The scenario has ended without a cut.
    }
  }
}
