package conclave.server.names;

import conclave.http.WorkerPool;
import conclave.server.admin.LogRate;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up a host again for each use, because its address may change (ZOOKEEPER-2982). While
 * look-ups fail or hang, the last answer stands in for them. Thread-safe; no method blocks.
 */
public final class HostResolver implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HostResolver.class);

  /** Further look-ups wait in a queue. */
  private static final int MOST_THREADS = 32;

  private static final long CONFIRM_INTERVAL_MS = 1_000;

  private static final AttributeKey<String> HOST = AttributeKey.valueOf(HostResolver.class, "host");

  private final WorkerPool threads =
      new WorkerPool(
          MOST_THREADS, WorkerPool.UNBOUNDED, new DefaultThreadFactory("conclave-names", true));

  private final LogRate warnings = new LogRate(System::nanoTime, 10);
  private final LookUps<List<InetAddress>> addresses;
  private final LookUps<String> names;

  public HostResolver(NameService service) {
    addresses = new LookUps<>(service::addresses, threads, this::warn);
    names = new LookUps<>(service::name, threads, this::warn);
  }

  private void warn(String host, String problem, @Nullable Object last) {
    long others = warnings.next();
    if (others >= 0) {
      LOG.warn(
          "The look-up of {} {}. Check the name servers.{}{}",
          host,
          problem,
          last == null ? "" : " The last answer was " + last + ".",
          LogRate.andMore(others));
    }
  }

  /** Looks up a host's addresses. For an IP address, the result is complete at once. */
  public LookUp<List<InetAddress>> addresses(String host) {
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    // Only the JDK knows the scope of an address such as fe80::1%eth0.
    if (literal == null || host.contains("%")) {
      return addresses.start(host);
    }
    var known = CompletableFuture.completedFuture(Optional.of(List.of(literal)));
    return new LookUp<>(known, known, Optional.empty());
  }

  /** Starts {@link NameService#name}. */
  public LookUp<String> name(String host) {
    return names.start(host);
  }

  /** Whether a name server has answered that the host's name doesn't exist any more. */
  public boolean isDeleted(String host) {
    return addresses.isDeleted(host);
  }

  /**
   * Reports that no address of the host has accepted a connection. If its name is deleted, too, its
   * last addresses are dropped before another server gets them.
   */
  public void unreachable(String host) {
    addresses.forgetIfDeleted(host);
  }

  /**
   * Closes a connection as soon as a look-up shows that the host has left its address, which may
   * belong to another server by then. Repeats a failed look-up until one succeeds.
   *
   * @param lookUp from which the connection's address was taken
   */
  public void confirm(Channel connection, String host, LookUp<List<InetAddress>> lookUp) {
    connection.attr(HOST).set(host);
    lookUp
        .fresh()
        .thenAccept(found -> {
          if (found.isPresent()) {
            closeIfMoved(connection, found.get());
          } else if (connection.isOpen()) {
            connection
                .eventLoop()
                .schedule(
                    () -> confirm(connection, host, addresses(host)),
                    CONFIRM_INTERVAL_MS,
                    TimeUnit.MILLISECONDS);
          }
        });
  }

  /** Looks up the host of a connection once more, if {@link #confirm} was called for it. */
  public void confirmAgain(Channel connection) {
    String host = connection.attr(HOST).get();
    if (host != null) {
      addresses(host)
          .fresh()
          .thenAccept(found -> found.ifPresent(now -> closeIfMoved(connection, now)));
    }
  }

  private static void closeIfMoved(Channel connection, List<InetAddress> found) {
    if (connection.isOpen()
        && connection.remoteAddress() instanceof InetSocketAddress remote
        && !found.contains(remote.getAddress())) {
      LOG.info("Closing the connection to {}: the host has moved to {}.", remote, found);
      connection.close();
    }
  }

  @Override
  public void close() {
    threads.shutdown();
  }
}
