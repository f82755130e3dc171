package conclave.server.quorum;

import conclave.protocol.HostPort;
import conclave.server.transport.SocketErrors;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.util.NetUtil;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Binds one of this server's addresses. Retries if the address is in use, because a previous
 * process may not have ended completely. Retries unknown hosts indefinitely, because in some
 * environments a name appears only when its server is ready. On the event loop only, except for
 * {@link #bound}.
 */
final class PortBinding {
  private static final Logger LOG = LoggerFactory.getLogger(PortBinding.class);
  private static final long FIRST_PAUSE_MS = 50;

  /** ZooKeeper's constant pause. */
  private static final long LONGEST_PAUSE_MS = 1000;

  private final PeerTransport context;
  private final ServerBootstrap bootstrap;
  private final HostPort address;
  private final boolean everywhere;
  private final int tries;
  private final String origin;
  private final CompletableFuture<InetSocketAddress> bound = new CompletableFuture<>();
  private final CompletableFuture<Void> waitsForName = new CompletableFuture<>();
  private long pauseMs = FIRST_PAUSE_MS;
  private long pausedMs;
  private boolean closed;
  private @Nullable Channel channel;

  /**
   * @param everywhere whether to bind the port on all addresses of the machine
   * @param tries the number of attempts at ZooKeeper's pace, 0 for unlimited
   * @param origin says where the address is configured, for the log
   */
  PortBinding(
      PeerTransport context,
      ServerBootstrap bootstrap,
      HostPort address,
      boolean everywhere,
      int tries,
      String origin) {
    this.context = context;
    this.bootstrap = bootstrap;
    this.address = address;
    this.everywhere = everywhere;
    this.tries = tries;
    this.origin = origin;
  }

  /** The bound address, or a {@link BindException}. */
  CompletableFuture<InetSocketAddress> bound() {
    return bound;
  }

  /** Completes if the host's name has no address of this machine. Attempts are then unlimited. */
  CompletableFuture<Void> waitsForName() {
    return waitsForName;
  }

  boolean isOneOf(List<HostPort> addresses) {
    return addresses.stream()
        .anyMatch(each -> each.port() == address.port() && (everywhere || each.equals(address)));
  }

  /**
   * Completes when one of a port's addresses is bound, or with the last failure if none can be.
   * With {@code multiAddress.enabled}, some may be unknown or unreachable. A server outside the
   * configuration has none.
   */
  static CompletableFuture<Void> any(List<PortBinding> addresses) {
    CompletableFuture<Void> one = new CompletableFuture<>();
    if (addresses.isEmpty()) {
      one.complete(null);
    }
    AtomicInteger left = new AtomicInteger(addresses.size());
    for (PortBinding each : addresses) {
      each.bound.whenComplete((address, failure) -> {
        if (failure == null) {
          one.complete(null);
        } else if (left.decrementAndGet() == 0) {
          one.completeExceptionally(failure);
        } else {
          LOG.warn(
              "{}. Other servers can use the other addresses of this server.",
              failure.getMessage());
        }
      });
    }
    return one;
  }

  void begin() {
    if (closed) {
      return;
    }
    if (everywhere) {
      bind(new InetSocketAddress(address.port()));
    } else {
      context.whenFound(context.hosts().addresses(address.host()).usable(), this::found);
    }
  }

  private void found(List<InetAddress> addresses) {
    if (addresses.isEmpty()) {
      waitsForName.complete(null);
      retryLater("unknown host");
    } else {
      bind(new InetSocketAddress(addresses.get(0), address.port()));
    }
  }

  private void bind(InetSocketAddress to) {
    if (!closed) {
      ChannelFuture binding = bootstrap.bind(to);
      binding.addListener(result -> tried(binding));
    }
  }

  private void tried(ChannelFuture binding) {
    if (binding.isSuccess()) {
      channel = binding.channel();
      if (closed) {
        channel.close();
      }
      bound.complete((InetSocketAddress) channel.localAddress());
      return;
    }
    String reason = SocketErrors.reason(binding.cause());
    if (!everywhere
        && reason.contains("assign")
        && NetUtil.createByteArrayFromIpAddressString(address.host()) == null) {
      // The name may still have the address of this server's previous container.
      waitsForName.complete(null);
    }
    if (tries > 0 && !waitsForName.isDone() && pausedMs >= tries * LONGEST_PAUSE_MS) {
      // Some transports throw another exception, or don't name the address.
      BindException failure = new BindException(describe(reason));
      failure.initCause(binding.cause());
      bound.completeExceptionally(failure);
      return;
    }
    retryLater(reason);
  }

  private String describe(String reason) {
    boolean isElsewhere = !everywhere && !reason.contains("in use");
    return "Cannot listen on %s for connections from other servers: %s. %s%s"
        .formatted(
            address,
            reason,
            origin,
            isElsewhere
                ? ". If that is correct, but this machine has another address, set"
                    + " quorumListenOnAllIPs=true"
                : "");
  }

  /** Logs only the first failure. */
  private void retryLater(String reason) {
    if (pausedMs == 0) {
      LOG.warn("{}. Trying again.", describe(reason));
    }
    context.after(pauseMs, this::begin);
    pausedMs += pauseMs;
    pauseMs = Math.min(LONGEST_PAUSE_MS, 2 * pauseMs);
  }

  void close() {
    closed = true;
    if (channel != null) {
      channel.close();
    }
  }
}
