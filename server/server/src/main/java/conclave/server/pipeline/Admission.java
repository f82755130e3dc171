package conclave.server.pipeline;

import conclave.server.config.ServerConfig;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits new connections, concurrent TLS handshakes, and the rate of new sessions. Thread-safe;
 * called once for each connection.
 */
public final class Admission {
  private final int maxPerAddress;
  private final int maxInAll;
  private final ConnectionThrottle throttle;
  private final int maxTokens;
  private final List<ConnectionCount> ports = new CopyOnWriteArrayList<>();
  private final int maxHandshakes;
  private final AtomicInteger handshakes = new AtomicInteger();
  private final UnreadBytes unread;
  private final WatchLimit watches;

  public Admission(ServerConfig config, DoubleSupplier random) {
    this.maxPerAddress = config.limits().maxClientCnxns();
    this.maxInAll = config.limits().maxCnxns();
    this.maxHandshakes = config.limits().outstandingHandshakeLimit();
    this.throttle =
        new ConnectionThrottle(
            config.connectionThrottle(), config.features().localSessionsEnabled(), random);
    this.maxTokens = config.connectionThrottle().maxTokens();
    this.unread = new UnreadBytes(config.limits().maxUnreadBytes());
    this.watches = new WatchLimit(config.limits().clientMemory());
  }

  /** A counter for another port. As in ZooKeeper, the limits apply to each port separately. */
  public ConnectionCount newPort() {
    ConnectionCount port = new ConnectionCount(maxPerAddress, maxInAll);
    ports.add(port);
    return port;
  }

  /**
   * Counts a new TLS handshake, even if it is refused. Returns why it is refused, or null.
   * Handshakes are limited because they are the most expensive operation for unauthenticated
   * clients.
   */
  public @Nullable String handshake() {
    int now = handshakes.incrementAndGet();
    return maxHandshakes >= 0 && now > maxHandshakes
        ? "TLS handshake limit reached (netty.server.outstandingHandshake.limit=%s)"
            .formatted(maxHandshakes)
        : null;
  }

  /** Counts the end of a TLS handshake, successful or not. */
  public void handshakeEnded() {
    handshakes.decrementAndGet();
  }

  /** The number of TLS handshakes in progress. */
  public int handshakes() {
    return handshakes.get();
  }

  public WatchLimit watches() {
    return watches;
  }

  /** The memory that all connections together occupy. */
  public UnreadBytes unread() {
    return unread;
  }

  /**
   * Returns the reason why a connection can't have a session now, or null.
   *
   * @param renewed whether the client reconnects to an existing session
   */
  public @Nullable String session(boolean renewed, long nowMs) {
    return throttle.admits(renewed, nowMs)
        ? null
        : "session rate limit reached (connection_throttle_tokens=" + maxTokens + ")";
  }

  /** The probability that a connection is dropped regardless of the available tokens. */
  public double dropProbability() {
    return throttle.dropProbability();
  }

  /** The number of connections at all ports. */
  public int connections() {
    return ports.stream().mapToInt(ConnectionCount::connections).sum();
  }
}
