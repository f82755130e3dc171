package conclave.etcd.json;

import static java.util.concurrent.CompletableFuture.completedFuture;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import conclave.etcd.call.RpcMethods;
import conclave.etcd.grpc.GrpcConnection;
import conclave.etcd.grpc.PageStream;
import conclave.etcd.host.CallObserver;
import conclave.etcd.host.EtcdHost;
import conclave.etcd.host.EtcdOptions;
import conclave.etcd.host.MemberChange;
import conclave.etcd.host.PortSecurity;
import conclave.etcd.rpc.RpcMethod;
import conclave.fuzz.Samples;
import conclave.fuzz.Target;
import conclave.http.HttpLimits;
import conclave.http.PageThread;
import conclave.replica.admission.Admission;
import conclave.replica.admission.ConnectionThrottle;
import conclave.replica.admission.ServerLimits;
import conclave.state.ClientQuotas;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.slf4j.LoggerFactory;

/**
 * One call of etcd's API on a connection in memory. Three bytes select the encoding, the method and
 * the size of the HTTP/2 data frames; the rest is the body. Every refusal is a status, so a logged
 * exception, a closed connection or leaked request memory is a fault.
 */
public final class EtcdCalls implements Target {
  private enum Encoding {
    GRPC,
    GZIP,
    /** The body is one message, which the target compresses, so that the checksum is right. */
    REPAIRED_GZIP,
    JSON,
    /** Without a length, a streaming call parses the body while it arrives. */
    OPEN_JSON
  }

  /** Without the methods that hash a password, because they do that on other threads. */
  private static final List<String> PATHS =
      List.of(
          """
          kv/range kv/put kv/deleterange kv/txn kv/compaction watch lease/grant lease/revoke
          lease/keepalive lease/timetolive cluster/member/add cluster/member/update auth/user/grant
          auth/role/add auth/role/grant auth/role/revoke conclave/import lock/lock lock/unlock
          election/campaign election/proclaim election/observe election/resign maintenance/hashkv
          maintenance/alarm\
          """
              .split("\\s"));

  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final PageThread unusedThread = new PageThread(Thread::new);
  private boolean isParsed;

  public EtcdCalls() {
    log.start();
    ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).addAppender(log);
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    RpcMethods methods = methods(new EmbeddedChannel());
    List<byte[]> seeds = new ArrayList<>();
    for (int path = 0; path < PATHS.size(); path++) {
      Message request = filled(methods.findByJsonPath("/v3/" + PATHS.get(path)).empty(), 5);
      for (Encoding encoding : Encoding.values()) {
        byte[] body =
            switch (encoding) {
              case GRPC -> frame(0, request.toByteArray());
              case GZIP -> gzipFrame(request.toByteArray());
              case REPAIRED_GZIP -> request.toByteArray();
              case JSON, OPEN_JSON -> Samples.bytes(MessageJson.reply(request));
            };
        seeds.add(
            Samples.tagged(encoding.ordinal(), Samples.tagged(path, Samples.tagged(9, body))));
      }
    }
    return seeds;
  }

  /** Sets every field, so that the seeds contain all names and numbers of fields. */
  private static Message filled(Message empty, int depth) {
    Message.Builder message = empty.toBuilder();
    for (FieldDescriptor field : empty.getDescriptorForType().getFields()) {
      if (depth == 0
          || field.getContainingOneof() != null && message.hasOneof(field.getContainingOneof())) {
        continue;
      }
      Object value =
          switch (field.getJavaType()) {
            case MESSAGE -> filled(message.newBuilderForField(field).build(), depth - 1);
            case BYTE_STRING -> ByteString.copyFromUtf8("k");
            case STRING -> "r";
            case BOOLEAN -> true;
            case ENUM -> field.getEnumType().getValues().get(1);
            case LONG -> 5L;
            default -> 5;
          };
      message.setField(field, field.isRepeated() ? List.of(value) : value);
    }
    return message.build();
  }

  private static byte[] frame(int flag, byte[] message) {
    return Samples.tagged(flag, Samples.encode(out -> out.writeBuffer(message)));
  }

  private static byte[] gzipFrame(byte[] message) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
      out.write(message);
    }
    return frame(1, packed.toByteArray());
  }

  private RpcMethods methods(EmbeddedChannel channel) {
    EtcdHost host =
        new EtcdHost(
            text -> {},
            (change, user) -> completedFuture(new MemberChange.Refused("the members are fixed")),
            new Admission(ServerLimits.of(ConnectionThrottle.Settings.OFF), () -> 0),
            () -> ClientQuotas.NONE,
            Long.MAX_VALUE,
            new PortSecurity(false, tls -> "", null),
            null,
            new CallObserver() {
              @Override
              public void ended(Ended call, long nowNanos) {
                isParsed = call.requestBytes() > 0 || !call.result().startsWith("gRPC code=");
              }
            },
            routes -> {});
    return new RpcMethods(
        new InstantKeyspace(), EtcdOptions.DEFAULT, host, List.of(channel.eventLoop()));
  }

  @Override
  public boolean accepts(byte[] input) throws IOException {
    if (input.length < 3) {
      return false;
    }
    Encoding encoding = Encoding.values()[(input[0] & 0xff) % Encoding.values().length];
    String jsonPath = "/v3/" + PATHS.get((input[1] & 0xff) % PATHS.size());
    byte[] body = Arrays.copyOfRange(input, 3, input.length);
    EmbeddedChannel server =
        new EmbeddedChannel() {
          @Override
          protected SocketAddress remoteAddress0() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
          }
        };
    RpcMethods methods = methods(server);
    RpcMethod<?> method = methods.findByJsonPath(jsonPath);
    PageStream.Site site =
        new PageStream.Site(new Gateway(methods, unusedThread).routes(), HttpLimits.DEFAULT);
    GrpcConnection connection = GrpcConnection.create(methods, site, "");
    server.pipeline().addLast(connection);

    Http2Headers headers = new DefaultHttp2Headers().method("POST").scheme("http").authority("a");
    switch (encoding) {
      case JSON -> headers.path(jsonPath).setInt("content-length", body.length);
      case OPEN_JSON -> headers.path(jsonPath);
      default ->
          headers
              .path(method.path())
              .set("content-type", "application/grpc")
              .set("grpc-encoding", encoding == Encoding.GRPC ? "identity" : "gzip");
    }
    log.list.clear();
    isParsed = true;
    int frameBytes = 1 + 4 * (input[2] & 0xff) + body.length / 16;
    send(server, headers, encoding == Encoding.REPAIRED_GZIP ? gzipFrame(body) : body, frameBytes);
    boolean hasFailed = connection.connection().goAwaySent();
    server.finishAndReleaseAll();

    for (ILoggingEvent line : log.list) {
      if (line.getThrowableProxy() instanceof ThrowableProxy failure) {
        throw new AssertionError(line.getFormattedMessage(), failure.getThrowable());
      }
    }
    if (hasFailed || methods.memory().used() != 0) {
      throw new AssertionError("GOAWAY=" + hasFailed + " leaked=" + methods.memory().used());
    }
    return isParsed && methods.metrics().of(method).started.sum() == 1;
  }

  private static void send(
      EmbeddedChannel server, Http2Headers headers, byte[] body, int frameBytes) {
    EmbeddedChannel client = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    ChannelHandlerContext out = client.pipeline().firstContext();
    try (DefaultHttp2FrameWriter frames = new DefaultHttp2FrameWriter()) {
      out.write(Http2CodecUtil.connectionPrefaceBuf());
      frames.writeSettings(out, new Http2Settings(), out.newPromise());
      frames.writeHeaders(out, 1, headers, 0, body.length == 0, out.newPromise());
      for (int at = 0; at < body.length; at += frameBytes) {
        int length = Math.min(frameBytes, body.length - at);
        boolean isLast = at + length == body.length;
        frames.writeData(
            out, 1, Unpooled.wrappedBuffer(body, at, length), 0, isLast, out.newPromise());
      }
    }
    client.flush();
    client.outboundMessages().forEach(server::writeInbound);
    server.runPendingTasks();
  }
}
