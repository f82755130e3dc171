package conclave.client;

import conclave.client.ConnectionLostException.Obstacle;
import conclave.protocol.HostPort;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches for a server, in rounds through all of them. Names are looked up again for every round,
 * since a server may have moved, on a separate thread. Confined to the network thread.
 */
final class ServerSearch {
  private static final Logger LOG = LoggerFactory.getLogger(ServerSearch.class);
  private static final int MIN_BACKOFF_MS = 50;
  private static final int MAX_BACKOFF_MS = 1_000;

  /** How long a round waits for the look-up that it has started, if addresses are known. */
  private static final int LOOK_UP_MS = 100;

  /** The pause between searches for a server with a quorum, as in ZooKeeper's client. */
  private static final long MIN_PROBE_INTERVAL_MS = 100;

  private static final long MAX_PROBE_INTERVAL_MS = 60_000;

  /** The session that needs a server. */
  interface Owner {
    /** Whether it has no connection and no attempt in progress. */
    boolean needsServer();

    void connectTo(InetSocketAddress server);

    /**
     * No server of a round has accepted a session.
     *
     * @return whether to begin another round
     */
    boolean roundFailed();
  }

  private final Owner owner;
  private final ConnectString target;
  private final ClientOptions options;
  private final ClientPorts ports;
  private final EventLoop loop;
  private final ServerList servers;

  /** The failures since the last connection, by server. */
  private final Map<String, String> failures = new LinkedHashMap<>();

  private final Set<Obstacle> obstacles = EnumSet.noneOf(Obstacle.class);

  /** Both of them for other threads. */
  private volatile Failures published = new Failures(describeFailures(), Set.of());

  private record Failures(String text, Set<Obstacle> obstacles) {}

  private Addresses last = Addresses.NONE;

  /** The look-up in progress, or null. */
  private @Nullable CompletableFuture<Addresses> lookUp;

  /** Limits how long the next round waits for addresses; null when no round waits. */
  private @Nullable ScheduledFuture<?> lookUpTimer;

  private int rounds;
  private long connectedSinceNanos;

  /** The number of consecutive connections that ended soon after they began. */
  private int shortLived;

  ServerSearch(Owner owner, ConnectString target, ClientOptions options, ClientPorts ports) {
    this.owner = owner;
    this.target = target;
    this.options = options;
    this.ports = ports;
    this.loop = ports.network();
    this.servers = new ServerList(ports.random());
  }

  /** Tries the next server. After any failure another attempt follows. */
  void next() {
    if (!owner.needsServer() || lookUpTimer != null) {
      return;
    }
    try {
      if (!servers.hasBegun() && !beginRound()) {
        return;
      }
      InetSocketAddress server = servers.next();
      if (server != null) {
        owner.connectTo(server);
        return;
      }
    } catch (Throwable e) {
      LOG.error("Internal error while connecting; trying again", e);
    }
    rounds++;
    nextRound();
  }

  private void nextRound() {
    if (!owner.roundFailed()) {
      return;
    }
    int ceiling = Math.min(MAX_BACKOFF_MS, MIN_BACKOFF_MS << Math.min(rounds, 8));
    int delayMs = ceiling / 2 + ports.random().nextInt(ceiling / 2 + 1);
    loop.schedule(this::next, delayMs, TimeUnit.MILLISECONDS);
  }

  /** Returns false when the round has to wait for addresses. */
  private boolean beginRound() {
    if (Addresses.areIn(target)) {
      servers.found(Addresses.lookUp(target).servers());
      servers.begin();
      return true;
    }
    if (lookUp != null && !servers.isEmpty()) {
      servers.begin();
      return true;
    }
    if (lookUp == null) {
      Addresses before = last;
      CompletableFuture<Addresses> started =
          ClientPorts.supply(
              () -> before.renewed(target, InetAddress::getAllByName), ports.lookUps());
      lookUp = started;
      started.whenComplete((found, failure) -> loop.execute(() -> lookedUp(found)));
    }
    lookUpTimer =
        loop.schedule(
            this::beginWithKnown,
            servers.isEmpty() ? options.connectTimeoutMs() : LOOK_UP_MS,
            TimeUnit.MILLISECONDS);
    return false;
  }

  private void lookedUp(@Nullable Addresses found) {
    lookUp = null;
    if (found != null) {
      last = found;
      servers.found(found.servers());
      failures.putAll(found.failures());
      if (found.failures().containsValue(Addresses.NO_SUCH_HOST)) {
        obstacles.add(Obstacle.NO_SUCH_HOST);
      }
      publish();
    }
    beginWithKnown();
  }

  private void beginWithKnown() {
    ScheduledFuture<?> waiting = lookUpTimer;
    if (waiting != null) {
      waiting.cancel(false);
      lookUpTimer = null;
      if (servers.isEmpty() && lookUp != null) {
        failures.put("the servers' host names", "DNS did not respond");
      }
      publish();
      servers.begin();
      next();
    }
  }

  /** A server has accepted a session. */
  void connected() {
    connectedSinceNanos = ports.nanoTime();
    rounds = 0;
    failures.clear();
    obstacles.clear();
    publish();
    servers.connected();
  }

  /** An attempt has failed. */
  void failed(InetSocketAddress server, String why, @Nullable Obstacle obstacle) {
    if (obstacle != null) {
      obstacles.add(obstacle);
    }
    failures.put(describe(server), why);
    publish();
    next();
  }

  /** Searches again: immediately after a long connection, with growing pauses after short ones. */
  void lost(InetSocketAddress server, String why) {
    failures.put(describe(server), why);
    publish();
    servers.tryLast(server);
    boolean lasted = ports.nanoTime() - connectedSinceNanos > TimeUnit.SECONDS.toNanos(1);
    shortLived = lasted ? 0 : shortLived + 1;
    if (shortLived > 1) {
      rounds = shortLived;
      nextRound();
    } else {
      next();
    }
  }

  /**
   * Searches for a server with a quorum while the client is connected to one without.
   *
   * @param isConnected whether the client is still connected to {@code current}
   * @param leave closes that connection with the given reason
   */
  void findQuorum(InetSocketAddress current, BooleanSupplier isConnected, Consumer<String> leave) {
    probeAfter(MIN_PROBE_INTERVAL_MS, current, isConnected, leave);
  }

  private void probeAfter(
      long delayMs,
      InetSocketAddress current,
      BooleanSupplier isConnected,
      Consumer<String> leave) {
    long nextDelayMs = Math.min(2 * delayMs, MAX_PROBE_INTERVAL_MS);
    loop.schedule(
        () -> {
          if (!isConnected.getAsBoolean()) {
            return;
          }
          InetSocketAddress other = servers.other(current);
          if (other == null) {
            probeAfter(nextDelayMs, current, isConnected, leave);
            return;
          }
          QuorumProbe.ask(ports, other, options)
              .thenAccept(hasQuorum -> {
                if (hasQuorum && isConnected.getAsBoolean()) {
                  servers.prefer(other);
                  leave.accept(describe(other) + " has a quorum");
                } else {
                  probeAfter(nextDelayMs, current, isConnected, leave);
                }
              });
        },
        delayMs,
        TimeUnit.MILLISECONDS);
  }

  /** Returns the failure of something that has found no connection. From any thread. */
  ConnectionLostException failure(String what) {
    Failures known = published;
    return new ConnectionLostException(what + ": " + known.text(), false, known.obstacles());
  }

  private void publish() {
    published = new Failures(describeFailures(), Set.copyOf(obstacles));
  }

  /** The reasons why there is no connection, by server. */
  String describeFailures() {
    List<String> all = new ArrayList<>();
    failures.forEach((server, why) -> all.add(server + " (" + why + ")"));
    return all.isEmpty() ? "there is no connection" : String.join(", ", all);
  }

  static String describe(InetSocketAddress server) {
    return new HostPort(server.getAddress().getHostAddress(), server.getPort()).toString();
  }
}
