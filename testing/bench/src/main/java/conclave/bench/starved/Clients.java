package conclave.bench.starved;

import conclave.bench.everyday.Api;
import conclave.bench.load.BlockingSession;
import conclave.bench.servers.ServerGroup;
import conclave.bench.servers.Tls;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.net.ssl.SSLException;

/** Clients that share an address and a few threads. */
final class Clients implements AutoCloseable {
  private static final int WARM_UP_HANDSHAKES = 300;
  private static final int OPENED_AT_ONCE = 100;
  private static final int THREADS = 4;

  private final Api api;
  private final ServerGroup servers;
  private final String source;
  private final EventLoopGroup threads =
      new MultiThreadIoEventLoopGroup(THREADS, NioIoHandler.newFactory());
  private final List<Client> clients = new ArrayList<>();

  Clients(Api api, ServerGroup servers, String source) {
    this.api = api;
    this.servers = servers;
    this.source = source;
  }

  /**
   * Makes handshakes in memory, so that this JVM is as fast for the first ensemble as for the next.
   */
  static void warmUpHandshakes(Tls tls) throws SSLException {
    SslContext connecting = tls.newHerdContext(true);
    SslContext accepting = tls.newHerdContext(false);
    for (int i = 0; i < WARM_UP_HANDSHAKES; i++) {
      EmbeddedChannel client = new EmbeddedChannel(connecting.newHandler(ByteBufAllocator.DEFAULT));
      EmbeddedChannel server = new EmbeddedChannel(accepting.newHandler(ByteBufAllocator.DEFAULT));
      while (!client.outboundMessages().isEmpty()) {
        transfer(client, server);
        transfer(server, client);
      }
      client.finishAndReleaseAll();
      server.finishAndReleaseAll();
    }
  }

  private static void transfer(EmbeddedChannel from, EmbeddedChannel to) {
    for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
      to.writeInbound(bytes);
    }
  }

  /** Connects a client to each of these members, and waits until all have a session or lease. */
  void open(IntStream members) throws IOException, InterruptedException {
    Semaphore opened = new Semaphore(OPENED_AT_ONCE);
    for (int member : members.toArray()) {
      acquire(opened, 1);
      String name = source + "-" + clients.size();
      Client client =
          api == Api.ZNODES
              ? new SessionClient(threads.next(), source, name)
              : new LeaseClient(threads.next(), source, name);
      clients.add(client);
      client.after(
          0, () -> client.connect(List.of(servers.address(member)), null, opened::release));
    }
    acquire(opened, OPENED_AT_ONCE);
  }

  private static void acquire(Semaphore opened, int count)
      throws IOException, InterruptedException {
    if (!opened.tryAcquire(count, 1, TimeUnit.MINUTES)) {
      throw new IOException("a client has no session or lease after a minute");
    }
  }

  /** Returns the longest delay of a client's timer. */
  long longestDelayMs() {
    return clients.stream().mapToLong(Client::longestDelayMs).max().orElse(0);
  }

  CalmWrites startWriting() {
    return new CalmWrites(clients);
  }

  /**
   * Moves all clients to the ports with TLS.
   *
   * @return a list that gets the {@link System#nanoTime} at which each client is back
   */
  List<Long> reconnect(Tls tls) throws SSLException {
    SslContext context = tls.newHerdContext(true);
    List<Long> returns = new CopyOnWriteArrayList<>();
    for (int i = 0; i < clients.size(); i++) {
      Client client = clients.get(i);
      List<InetSocketAddress> addresses = new ArrayList<>(tls.addresses());
      Collections.rotate(addresses, -i);
      client.after(
          0, () -> client.connect(addresses, context, () -> returns.add(System.nanoTime())));
    }
    return returns;
  }

  /** Asks the servers how many clients have lost their first session or lease. */
  long countEnded() throws IOException {
    Set<String> alive = listAlive();
    return clients.stream().filter(client -> !alive.contains(client.name)).count();
  }

  private Set<String> listAlive() throws IOException {
    if (api == Api.KEYS) {
      return LeaseClient.listAlive(servers.front());
    }
    try (BlockingSession session = BlockingSession.openWithTimeout(servers.front())) {
      session.sync("/");
      return session.children("/");
    }
  }

  @Override
  public void close() {
    threads.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
