package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.recipes.Held;
import conclave.recipes.Lock;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lock's holder whose server is cut off, but keeps answering for syncLimit. */
@Timeout(600)
@Tag("full")
final class CutOffHolderTest {
  private static final int SESSION_TIMEOUT_MS = 4_000;
  private static final int LEADER = 3;

  private final Deque<AutoCloseable> toClose = new ArrayDeque<>();
  private Ensemble ensemble;
  private Link first;
  private Link second;

  private void startEnsemble(String mix) throws Exception {
    for (int attempts = 3; attempts > 0; attempts--) {
      ensemble = Ensemble.prepare(Mix.of(mix), Ensemble.spec().with("syncLimit", "60"));
      toClose.push(ensemble);
      first = linkToLeader(1);
      second = linkToLeader(2);
      ensemble.launchAll();
      ensemble.awaitServing();
      if (ensemble.leader() == LEADER) {
        return;
      }
      // On a busy machine, the last voter may miss the first election.
      closeAll();
    }
    throw new AssertionError("server " + LEADER + " doesn't lead");
  }

  @AfterEach
  void closeAll() throws Exception {
    while (!toClose.isEmpty()) {
      toClose.pop().close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"AAA", "CAA"})
  void holderAtACutOffFollowerLosesItsLockBeforeARivalGetsIt(String mix) throws Exception {
    startEnsemble(mix);
    assertNoOverlap(1, first::cut);
  }

  /** The old leader also answers a sync and a handshake, while the new one expires the session. */
  @ParameterizedTest
  @ValueSource(strings = {"AAA", "AAC"})
  void holderAtADeposedLeaderLosesItsLockBeforeARivalGetsIt(String mix) throws Exception {
    startEnsemble(mix);
    assertNoOverlap(
        LEADER,
        () -> {
          // Otherwise the leader's answers at the election port delay the election.
          ensemble.server(LEADER).pause();
          List.of(first, second).forEach(Link::cut);
          List.of(first, second).forEach(Link::disconnectFollower);
          Ensemble.await("another leader", () -> isLeader(1) || isLeader(2));
          ensemble.server(LEADER).resume();
        });
  }

  private boolean isLeader(int sid) throws IOException {
    return ensemble.server(sid).word("srvr").contains("Mode: leader");
  }

  private void assertNoOverlap(int holdersServer, Runnable fault) throws Exception {
    Held held = new Lock(connect(holdersServer, SESSION_TIMEOUT_MS), "/lock").lock();
    CompletableFuture<Duration> overlap =
        new Lock(connect(2, 60_000), "/lock").acquire().thenApply(rival -> held.certainFor());
    long firstEndNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SESSION_TIMEOUT_MS);
    // A pause of the machine may end the session earlier, which must cause no overlap either.
    Ensemble.await(
        "the holder's certainty is extended",
        () -> overlap.isDone() || System.nanoTime() + held.certainFor().toNanos() > firstEndNanos);

    fault.run();

    assertThat(overlap.get(Ensemble.LIMIT.toSeconds(), TimeUnit.SECONDS)).isZero();
    held.lost().get(Ensemble.LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  private ConclaveClient connect(int sid, int sessionTimeoutMs) {
    ClientOptions options = ClientOptions.defaults().withSessionTimeoutMs(sessionTimeoutMs);
    ConclaveClient client =
        ConclaveClient.connect(ensemble.server(sid).connectString(), options).join();
    // Without waiting, because a server that is cut off doesn't confirm the end of a session.
    toClose.push(client::closeAsync);
    return client;
  }

  private Link linkToLeader(int follower) throws IOException {
    Link link = new Link(ensemble.quorumAddress(LEADER));
    toClose.push(link);
    String address =
        "127.0.0.1:%d:%d".formatted(link.port.getLocalPort(), ensemble.ports(LEADER).election());
    ServerProcess server = ensemble.server(follower);
    server.use(server.spec().with("server." + LEADER, address));
    return link;
  }

  /** A follower's connection to the leader. Unlike a relay, it can close only one of its ends. */
  private static final class Link implements AutoCloseable {
    private final ServerSocket port = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    private final List<Socket> toFollower = new CopyOnWriteArrayList<>();
    private final List<Socket> toLeader = new CopyOnWriteArrayList<>();
    private volatile boolean isCut;

    Link(InetSocketAddress leader) throws IOException {
      new Thread(() -> accept(leader), "link-accept").start();
    }

    /** Drops all data from now on. */
    void cut() {
      isCut = true;
    }

    /** Resets the follower's end, as a firewall on its host does. */
    void disconnectFollower() {
      closeQuietly(port);
      toFollower.forEach(Link::closeQuietly);
    }

    @Override
    public void close() {
      disconnectFollower();
      toLeader.forEach(Link::closeQuietly);
    }

    private void accept(InetSocketAddress address) {
      while (!port.isClosed()) {
        Socket follower = new Socket();
        try {
          Socket accepted = follower = port.accept();
          toFollower.add(accepted);
          Socket leader = new Socket(address.getAddress(), address.getPort());
          toLeader.add(leader);
          new Thread(() -> pump(accepted, leader), "link-to-leader").start();
          new Thread(() -> pump(leader, accepted), "link-to-follower").start();
        } catch (IOException e) {
          // The leader doesn't listen yet, and the follower tries again.
          closeQuietly(follower);
        }
      }
    }

    private void pump(Socket from, Socket to) {
      byte[] buffer = new byte[8192];
      try {
        to.setTcpNoDelay(true);
        OutputStream out = to.getOutputStream();
        for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
          out.write(buffer, 0, isCut ? 0 : count);
        }
      } catch (IOException e) {
        // One end is closed.
      }
      if (!isCut) {
        closeQuietly(to);
      }
    }

    private static void closeQuietly(AutoCloseable closeable) {
      try {
        closeable.close();
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
