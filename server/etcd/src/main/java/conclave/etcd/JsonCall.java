package conclave.etcd;

import com.google.protobuf.Message;
import conclave.etcd.JsonInput.MalformedJsonException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.EventExecutor;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A call with JSON over HTTP/1.1. The body of the request has all messages of the client. The
 * replies of a streaming method are one object a line. Belongs to the event loop of its connection.
 */
final class JsonCall<Q extends Message> extends Call<Q> {
  /** As text and as bytes, both in base64. */
  private static final int COPIES = 4;

  private final GatewayConnection connection;
  private final ChannelHandlerContext context;
  private final JsonInput input;
  private final boolean isKeptAlive;
  private @Nullable String reply;
  private long replyBytes;
  private boolean isFirst = true;
  private boolean hasSentHeaders;

  JsonCall(
      GatewayConnection connection,
      ChannelHandlerContext context,
      RpcMethod<Q> method,
      RpcMethods methods,
      ClientIdentity identity,
      String body,
      boolean isKeptAlive) {
    super(method, methods, identity, COPIES);
    this.connection = connection;
    this.context = context;
    this.input = new JsonInput(body);
    this.isKeptAlive = isKeptAlive;
  }

  // --- requests

  @Override
  boolean deliverNext(CallHandler<Q> to) {
    // As in etcd, a request without a body is an empty message, and a second one is ignored.
    if (input.isAtEnd() && (method().isStreaming() || !isFirst)) {
      passEnd(to);
      return true;
    }
    try {
      pass(read(), to);
    } catch (MalformedJsonException e) {
      refuse(e);
    }
    return true;
  }

  @SuppressWarnings("unchecked") // The builder of a message makes messages of its class.
  private Q read() {
    Message.Builder message = method().empty().newBuilderForType();
    if (!input.isAtEnd()) {
      MessageJson.read(input, message);
    }
    isFirst = false;
    return (Q) message.build();
  }

  /** As in etcd, a malformed message after others only ends the call. */
  private void refuse(MalformedJsonException malformed) {
    int code = method().isStreaming() ? GrpcStatus.UNKNOWN : GrpcStatus.INVALID_ARGUMENT;
    end(isFirst ? new GrpcStatus(code, String.valueOf(malformed.getMessage())) : GrpcStatus.OK);
  }

  // --- replies

  @Override
  public void send(Message message) {
    if (hasEnded()) {
      return;
    }
    long reserved = reserved(message.getSerializedSize());
    if (reserved < 0) {
      return;
    }
    StringBuilder json = new StringBuilder();
    if (method().isStreaming()) {
      json.append("{\"result\":");
      MessageJson.write(message, json);
      sendLine(json.append('}')).addListener(sent -> memory().release(reserved));
    } else {
      MessageJson.write(message, json);
      reply = json.toString();
      replyBytes = reserved;
    }
  }

  private ChannelFuture sendLine(StringBuilder json) {
    sendHeaders();
    ByteBuf line = Unpooled.copiedBuffer(json.append('\n'), StandardCharsets.UTF_8);
    return context.writeAndFlush(new DefaultHttpContent(line));
  }

  private void sendHeaders() {
    if (!hasSentHeaders) {
      hasSentHeaders = true;
      HttpResponse headers = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
      headers.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/json");
      HttpUtil.setTransferEncodingChunked(headers, true);
      HttpUtil.setKeepAlive(headers, isKeptAlive);
      context.write(headers);
    }
  }

  @Override
  public void end(GrpcStatus status) {
    if (hasEnded()) {
      return;
    }
    finish();
    if (!method().isStreaming() || !status.isOk() && !hasSentHeaders) {
      String json = status.isOk() && reply != null ? reply : error(status);
      connection
          .answer(context, isKeptAlive, status.httpStatus(), json)
          .addListener(sent -> memory().release(replyBytes));
      return;
    }
    if (!status.isOk()) {
      sendLine(streamError(status));
    }
    sendHeaders();
    ChannelFuture written = context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
    if (!isKeptAlive) {
      written.addListener(done -> context.close());
    }
  }

  private static String error(GrpcStatus status) {
    StringBuilder json = new StringBuilder("{\"error\":");
    MessageJson.writeText(status.message(), json);
    json.append(",\"message\":");
    MessageJson.writeText(status.message(), json);
    return json.append(",\"code\":").append(status.code()).append('}').toString();
  }

  private static StringBuilder streamError(GrpcStatus status) {
    HttpResponseStatus http = status.httpStatus();
    StringBuilder json = new StringBuilder("{\"error\":{\"grpc_code\":").append(status.code());
    json.append(",\"http_code\":").append(http.code()).append(",\"message\":");
    MessageJson.writeText(status.message(), json);
    json.append(",\"http_status\":");
    MessageJson.writeText(http.reasonPhrase(), json);
    return json.append("}}");
  }

  @Override
  void finish() {
    connection.onCallEnd();
    super.finish();
  }

  @Override
  public boolean isWritable() {
    return context.channel().isWritable();
  }

  @Override
  public EventExecutor eventLoop() {
    return context.executor();
  }

  @Override
  public Budget watchers() {
    return connection.watchers();
  }
}
