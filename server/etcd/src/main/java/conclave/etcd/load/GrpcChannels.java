package conclave.bench.load;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The gRPC connections of one thread. */
final class GrpcChannels implements Closeable {
  private final Selector selector;
  private final List<GrpcChannel> channels = new ArrayList<>();

  GrpcChannels() throws IOException {
    selector = Selector.open();
  }

  GrpcChannel open(InetSocketAddress server, String method, GrpcChannel.Listener listener)
      throws IOException {
    GrpcChannel channel = new GrpcChannel(server, selector, method, listener);
    channels.add(channel);
    return channel;
  }

  int size() {
    return channels.size();
  }

  GrpcChannel get(int index) {
    return channels.get(index);
  }

  /** Sends the queued requests, and passes replies to the listeners until the condition holds. */
  void runUntil(BooleanSupplier isDone) throws IOException {
    for (GrpcChannel channel : channels) {
      channel.flush();
    }
    while (!isDone.getAsBoolean()) {
      if (!read(EtcdClient.PATIENCE_MS)) {
        throw new IOException("no reply for " + EtcdClient.PATIENCE_MS + " ms");
      }
    }
  }

  /** Returns whether anything has arrived in this time. */
  boolean read(long timeoutMs) throws IOException {
    boolean isReady = selector.select(timeoutMs) > 0;
    for (SelectionKey ready : selector.selectedKeys()) {
      ((GrpcChannel) ready.attachment()).read();
    }
    selector.selectedKeys().clear();
    return isReady;
  }

  @Override
  public void close() throws IOException {
    for (GrpcChannel channel : channels) {
      channel.close();
    }
    selector.close();
  }
}
