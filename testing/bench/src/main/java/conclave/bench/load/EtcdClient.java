package conclave.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import conclave.bench.servers.TlsAddress;
import conclave.etcd.load.GrpcChannel;
import conclave.etcd.wire.PutRequest;
import conclave.etcd.wire.RangeRequest;
import conclave.etcd.wire.RangeResponse;
import conclave.etcd.wire.StatusRequest;
import conclave.etcd.wire.StatusResponse;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A blocking client with gRPC's library, for the deadlines and large requests that {@link
 * GrpcChannel} lacks. Thread-safe.
 */
public final class EtcdClient implements AutoCloseable {
  public static final long PATIENCE_MS = 60_000;

  private final ManagedChannel channel;

  private static final class Bytes implements MethodDescriptor.Marshaller<ByteString> {
    @Override
    public InputStream stream(ByteString message) {
      return message.newInput();
    }

    @Override
    public ByteString parse(InputStream in) {
      try {
        return ByteString.readFrom(in);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /**
   * @param source the client's own address
   */
  public EtcdClient(InetSocketAddress server, String source) {
    ChannelCredentials credentials =
        server instanceof TlsAddress address
            ? address.tls().credentials()
            : InsecureChannelCredentials.create();
    channel =
        NettyChannelBuilder.forAddress(
                // gRPC refuses a subclass.
                new InetSocketAddress(server.getAddress(), server.getPort()), credentials)
            .localSocketPicker(
                new NettyChannelBuilder.LocalSocketPicker() {
                  @Override
                  public SocketAddress createSocketAddress(
                      SocketAddress remote, Attributes attributes) {
                    return new InetSocketAddress(source, 0);
                  }
                })
            .build();
  }

  public void put(String key, byte[] value, long timeoutMs) throws IOException {
    call(
        "KV/Put",
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(value))
            .build(),
        timeoutMs);
  }

  public boolean isLeader() throws IOException {
    StatusResponse status = status();
    return status.getLeader() == status.getHeader().getMemberId();
  }

  StatusResponse status() throws IOException {
    return StatusResponse.parseFrom(
        call("Maintenance/Status", StatusRequest.getDefaultInstance(), PATIENCE_MS));
  }

  /** Returns the keys with a prefix that ends in a slash, without that prefix. */
  public Set<String> namesBelow(String prefix) throws IOException {
    RangeRequest range =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(prefix))
            .setRangeEnd(ByteString.copyFromUtf8(prefix.replaceFirst("/$", "0")))
            .build();
    return RangeResponse.parseFrom(call("KV/Range", range, PATIENCE_MS)).getKvsList().stream()
        .map(entry -> entry.getKey().toStringUtf8().substring(prefix.length()))
        .collect(Collectors.toSet());
  }

  ByteString call(String name, MessageLite request, long timeoutMs) throws IOException {
    MethodDescriptor<ByteString, ByteString> method =
        MethodDescriptor.newBuilder(new Bytes(), new Bytes())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("etcdserverpb." + name)
            .build();
    try {
      return ClientCalls.blockingUnaryCall(
          channel,
          method,
          CallOptions.DEFAULT.withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS),
          request.toByteString());
    } catch (StatusRuntimeException e) {
      throw new IOException(name + " failed: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
