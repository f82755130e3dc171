package conclave.server.transport;

import conclave.protocol.HostPort;
import conclave.replica.Delivery;
import conclave.replica.Serving;
import conclave.replica.admission.MovableClient;
import conclave.server.activity.ActivityInbox;
import conclave.server.activity.Origin;
import conclave.server.admin.ConnectionView;
import conclave.server.admin.ServerMetrics;
import conclave.server.loop.Clients;
import conclave.server.loop.Clock;
import conclave.state.WatchTable;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The event loops for clients and HTTP: with epoll if it is available, otherwise with NIO. */
public final class IoLoops implements Clients, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(IoLoops.class);

  private final EventLoopGroup group;
  private final Map<EventLoop, IoLoop> loops = new HashMap<>();
  private final ActivityInbox activity;
  private volatile Serving serving = Serving.NONE;

  public IoLoops(int threads, Clock clock, ServerMetrics metrics) {
    this.activity = metrics.activity();
    boolean epoll = Epoll.isAvailable();
    Map<Object, LingeringSelectStrategy> strategies = new HashMap<>();
    IoHandlerFactory factory = epoll ? lingering(clock, strategies) : NioIoHandler.newFactory();
    group =
        new MultiThreadIoEventLoopGroup(
            threads,
            new DefaultThreadFactory("conclave-io", Thread.currentThread().isDaemon()),
            factory);
    for (EventExecutor each : group) {
      EventLoop loop = (EventLoop) each;
      // Starts the thread, which may be impossible when the first client arrives.
      loop.execute(() -> {});
      loops.put(loop, new IoLoop(loop, strategies.get(loop), clock, metrics.newRecorder()));
    }
  }

  /** Also puts the strategy of each event loop into {@code strategies}. */
  private static IoHandlerFactory lingering(
      Clock clock, Map<Object, LingeringSelectStrategy> strategies) {
    return eventLoop -> {
      LingeringSelectStrategy strategy = new LingeringSelectStrategy(clock::nanos);
      strategies.put(eventLoop, strategy);
      return EpollIoHandler.newFactory(0, () -> strategy).newHandler(eventLoop);
    };
  }

  ActivityInbox activity() {
    return activity;
  }

  /** Which clients this server accepts. */
  public Serving serving() {
    return serving;
  }

  @Override
  public void serve(Serving clients) {
    serving = clients;
    if (clients == Serving.NONE) {
      loops.values().forEach(loop -> loop.eventLoop().execute(loop::closeSessions));
    }
  }

  @Override
  public void pause(Delivery.Pause step) {
    loops.values().forEach(loop -> loop.offer(step));
    flush();
  }

  @Override
  public void flush() {
    for (IoLoop loop : loops.values()) {
      loop.wakeUp();
    }
  }

  /** The watches of each event loop's connections, for the state machine to trigger. */
  public Collection<WatchTable> watchTables() {
    return loops.values().stream().map(IoLoop::watches).toList();
  }

  public long watchBytes() {
    long bytes = 0;
    for (IoLoop loop : loops.values()) {
      bytes += loop.watches().bytes();
    }
    return bytes;
  }

  /** The part of {@link #watchBytes} that reconnected clients have brought along. */
  long renewedWatchBytes() {
    long bytes = 0;
    for (IoLoop loop : loops.values()) {
      bytes += loop.watches().renewedBytes();
    }
    return bytes;
  }

  /** Requests that the replica hasn't answered. */
  public long inFlight() {
    return loops.values().stream().mapToLong(IoLoop::inFlight).sum();
  }

  /** Bytes of the requests that the replica hasn't answered, without small ones. */
  public long requestBytes() {
    long bytes = 0;
    for (IoLoop loop : loops.values()) {
      bytes += loop.requestBytes();
    }
    return bytes;
  }

  /** The statistics of every connection. */
  public List<ConnectionView> connectionViews() {
    return loops.values().stream()
        .flatMap(loop -> loop.connections().stream())
        .map(ClientConnection::view)
        .toList();
  }

  /** Returns the clients, by the event loops that own them. */
  public Map<Executor, List<MovableClient>> clients() {
    Map<Executor, List<MovableClient>> all = new HashMap<>();
    for (IoLoop loop : loops.values()) {
      all.put(loop::execute, List.copyOf(loop.sessions().toList()));
    }
    return all;
  }

  /** The clients of these sessions, as far as they are connected. */
  public List<Origin> origins(Set<Long> sessionIds) {
    return loops.values().stream()
        .flatMap(loop -> loop.connections().stream())
        .filter(each -> sessionIds.contains(each.session().sessionId()))
        .map(ClientConnection::origin)
        .toList();
  }

  /** Closes the connections that have logged in with a withdrawn password. Doesn't wait. */
  public void closeWithdrawnLogins() {
    for (IoLoop loop : loops.values()) {
      loop.eventLoop()
          .execute(() ->
              List.copyOf(loop.connections())
                  .forEach(ClientConnection::closeIfPasswordIsWithdrawn));
    }
  }

  public void resetConnectionStats() {
    for (IoLoop loop : loops.values()) {
      loop.eventLoop().execute(() -> loop.connections().forEach(ClientConnection::resetStats));
    }
  }

  /**
   * Runs a short task on an event loop, at once and then periodically, until it throws.
   *
   * @param name what the log calls the task
   */
  public void every(Duration period, String name, Runnable action) {
    group
        .next()
        .scheduleAtFixedRate(action, 0, period.toMillis(), TimeUnit.MILLISECONDS)
        .addListener(ended -> {
          if (ended.cause() != null && !ended.isCancelled()) {
            LOG.error("{} failed and is disabled until restart.", name, ended.cause());
          }
        });
  }

  /** Runs a short task on an event loop, once. */
  void after(long delayMs, Runnable task) {
    group.schedule(task, delayMs, TimeUnit.MILLISECONDS);
  }

  /** For any port whose connections these event loops serve. */
  public ServerBootstrap newBootstrap(Consumer<Channel> accepted) {
    return newBootstrap(group, accepted);
  }

  /** For a port on these event loops; the caller sets the handler for connections. */
  public ServerBootstrap newBootstrap() {
    return newBootstrap(group);
  }

  private static ServerBootstrap newBootstrap(EventLoopGroup group) {
    return new ServerBootstrap()
        .group(group)
        .channel(
            Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
        .option(ChannelOption.SO_REUSEADDR, true);
  }

  /** For a port whose connections other event loops serve. Netty sets TCP_NODELAY on them. */
  public static ServerBootstrap newBootstrap(EventLoopGroup group, Consumer<Channel> accepted) {
    return newBootstrap(group)
        .childHandler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {
                accepted.accept(channel);
              }
            });
  }

  /**
   * Starts listening. For port 0 the system chooses one; see the channel's address.
   *
   * @throws BindException if the address can't be bound
   */
  public static Channel bind(ServerBootstrap bootstrap, InetSocketAddress address)
      throws BindException {
    ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw bindFailure(address, bound.cause());
    }
    return bound.channel();
  }

  /** Returns the exception for the operator; not every transport's exception names the address. */
  public static BindException bindFailure(InetSocketAddress address, @Nullable Throwable cause) {
    String reason = cause == null ? "no reason given" : SocketErrors.reason(cause);
    HostPort where = new HostPort(address.getHostString(), address.getPort());
    BindException failure = new BindException("Cannot listen on " + where + ": " + reason);
    failure.initCause(cause);
    return failure;
  }

  Collection<IoLoop> all() {
    return loops.values();
  }

  /** The event loop that a channel is registered with. */
  IoLoop of(Channel channel) {
    return Objects.requireNonNull(loops.get(channel.eventLoop()), "not a channel of these loops");
  }

  @Override
  public void close() {
    group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
  }
}
