package conclave.etcd.load;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ByteChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The gRPC connections of one thread. */
public final class GrpcChannels implements Closeable {
  private static final long PATIENCE_MS = 60_000;

  /** Prepares a new socket, which still blocks, for example by a TLS handshake. */
  public interface Transport {
    ByteChannel over(SocketChannel socket, InetSocketAddress server) throws IOException;
  }

  private record Connection(GrpcChannel channel, ByteChannel bytes) {}

  private final Transport transport;
  private final Selector selector;
  private final List<GrpcChannel> channels = new ArrayList<>();

  public GrpcChannels() throws IOException {
    this((socket, server) -> socket);
  }

  public GrpcChannels(Transport transport) throws IOException {
    this.transport = transport;
    selector = Selector.open();
  }

  public GrpcChannel open(InetSocketAddress server, String method, GrpcChannel.Listener listener)
      throws IOException {
    SocketChannel socket = SocketChannel.open(server);
    socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
    ByteChannel bytes = transport.over(socket, server);
    GrpcChannel channel = new GrpcChannel(bytes::write, method, listener);
    socket
        .configureBlocking(false)
        .register(selector, SelectionKey.OP_READ, new Connection(channel, bytes));
    channels.add(channel);
    // A server closes a connection whose preface is late, as behind many TLS handshakes.
    channel.flush();
    return channel;
  }

  public int size() {
    return channels.size();
  }

  public GrpcChannel get(int index) {
    return channels.get(index);
  }

  /** Sends the queued requests, and passes replies to the listeners until the condition holds. */
  public void runUntil(BooleanSupplier isDone) throws IOException {
    for (GrpcChannel channel : channels) {
      channel.flush();
    }
    while (!isDone.getAsBoolean()) {
      if (!read(PATIENCE_MS)) {
        throw new IOException("no reply for " + PATIENCE_MS + " ms");
      }
    }
  }

  /** Returns whether anything has arrived in this time. */
  public boolean read(long timeoutMs) throws IOException {
    boolean isReady = selector.select(timeoutMs) > 0;
    for (SelectionKey ready : selector.selectedKeys()) {
      Connection connection = (Connection) ready.attachment();
      connection.channel().read(connection.bytes()::read);
    }
    selector.selectedKeys().clear();
    return isReady;
  }

  @Override
  public void close() throws IOException {
    for (SelectionKey key : selector.keys()) {
      key.channel().close();
    }
    selector.close();
  }
}
