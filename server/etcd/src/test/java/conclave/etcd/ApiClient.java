package conclave.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Compressor;
import io.grpc.CompressorRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.SslContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Calls methods of the API with grpc-java. */
public final class ApiClient implements AutoCloseable {
  private static final long LIMIT_S = 60;

  private final ManagedChannel connection;
  private final Channel channel;

  public ApiClient(int port) {
    connection =
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    channel = connection;
  }

  /** A client with TLS. */
  ApiClient(int port, SslContext tls) {
    connection = NettyChannelBuilder.forAddress("127.0.0.1", port).sslContext(tls).build();
    channel = connection;
  }

  private ApiClient(ManagedChannel connection, Channel channel) {
    this.connection = connection;
    this.channel = channel;
  }

  /** A client with the same connection, whose requests have more headers. */
  ApiClient with(Metadata headers) {
    return new ApiClient(
        connection,
        ClientInterceptors.intercept(
            connection, MetadataUtils.newAttachHeadersInterceptor(headers)));
  }

  /** A client that compresses its requests. */
  static ApiClient compressing(int port, Compressor compressor) {
    CompressorRegistry compressors = CompressorRegistry.newEmptyInstance();
    compressors.register(compressor);
    ManagedChannel connection =
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .usePlaintext()
            .compressorRegistry(compressors)
            .build();
    ClientInterceptor compression =
        new ClientInterceptor() {
          @Override
          public <Q, R> ClientCall<Q, R> interceptCall(
              MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return next.newCall(method, options.withCompression(compressor.getMessageEncoding()));
          }
        };
    return new ApiClient(connection, ClientInterceptors.intercept(connection, compression));
  }

  /** Sends bytes as they are. */
  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream in) {
      try {
        return in.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static MethodDescriptor<byte[], byte[]> method(
      String name, MethodDescriptor.MethodType type) {
    return MethodDescriptor.newBuilder(new Bytes(), new Bytes())
        .setFullMethodName(name.contains(".") ? name : "etcdserverpb." + name)
        .setType(type)
        .build();
  }

  /**
   * Calls a method with one reply.
   *
   * @throws io.grpc.StatusRuntimeException if it is refused
   */
  public <R extends Message> R call(String method, Message request, R emptyReply) {
    return parse(call(method, request.toByteArray()), emptyReply);
  }

  public byte[] call(String method, byte[] request) {
    return ClientCalls.blockingUnaryCall(
        channel,
        method(method, MethodDescriptor.MethodType.UNARY),
        CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(LIMIT_S, TimeUnit.SECONDS),
        request);
  }

  @SuppressWarnings("unchecked") // The parser of a message returns messages of its class.
  private static <R extends Message> R parse(byte[] bytes, R empty) {
    try {
      return (R) empty.getParserForType().parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  public <R extends Message> Stream<R> open(String method, R emptyReply) {
    Stream<R> stream = openPaused(method, emptyReply);
    stream.take(Integer.MAX_VALUE);
    return stream;
  }

  /** Opens a call whose replies stay with the server until they are taken. */
  public <R extends Message> Stream<R> openPaused(String method, R emptyReply) {
    return new Stream<>(method, emptyReply);
  }

  /** A call with several messages. */
  public final class Stream<R extends Message> extends ClientCall.Listener<byte[]>
      implements AutoCloseable {
    private final LinkedBlockingQueue<Object> replies = new LinkedBlockingQueue<>();
    private final ClientCall<byte[], byte[]> call;
    private final R emptyReply;

    private Stream(String method, R emptyReply) {
      this.emptyReply = emptyReply;
      this.call =
          channel.newCall(
              method(method, MethodDescriptor.MethodType.BIDI_STREAMING),
              CallOptions.DEFAULT.withWaitForReady());
      call.start(this, new Metadata());
    }

    /** Lets the server send more replies. */
    public void take(int count) {
      call.request(count);
    }

    public void send(Message request) {
      call.sendMessage(request.toByteArray());
    }

    /** Sets whether a compressing client compresses the following requests. */
    void compress(boolean isEnabled) {
      call.setMessageCompression(isEnabled);
    }

    public R next() throws InterruptedException {
      Object reply = replies.poll(LIMIT_S, TimeUnit.SECONDS);
      if (reply instanceof byte[] bytes) {
        return parse(bytes, emptyReply);
      }
      throw new IllegalStateException("no reply but " + reply);
    }

    /** The status with which the server has ended the call. */
    public Status end() throws InterruptedException {
      return (Status) replies.poll(LIMIT_S, TimeUnit.SECONDS);
    }

    public void halfClose() {
      call.halfClose();
    }

    @Override
    public void onMessage(byte[] reply) {
      replies.add(reply);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      replies.add(status);
    }

    @Override
    public void close() {
      call.cancel("closed by the test", null);
    }
  }

  @Override
  public void close() {
    connection.shutdownNow();
  }
}
