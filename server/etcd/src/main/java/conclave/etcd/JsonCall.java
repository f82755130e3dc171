package conclave.etcd;

import com.google.protobuf.Message;
import conclave.etcd.MessageReader.MalformedJsonException;
import conclave.http.Exchange;
import conclave.http.Page;
import io.netty.util.concurrent.EventExecutor;
import org.jspecify.annotations.Nullable;

/**
 * A call with JSON over HTTP/1.1. The body of the request has all messages of the client. The
 * replies of a streaming method are one object a line. Belongs to the event loop of its connection.
 */
final class JsonCall<Q extends Message> extends Call<Q> {
  /** As text and as bytes, both in base64. */
  private static final int COPIES = 4;

  private final Exchange exchange;
  private final MessageReader input;

  /** A connection has one call at a time, so this is the connection's limit. */
  private final Budget watchers;

  private @Nullable String reply;
  private long replyBytes;
  private boolean isFirst = true;

  JsonCall(Exchange exchange, RpcMethod<Q> method, RpcMethods methods, ClientIdentity identity) {
    super(method, methods, identity, COPIES);
    this.exchange = exchange;
    this.input = new MessageReader(exchange.takeBody());
    this.watchers = methods.newWatchers();
  }

  void start() {
    exchange.listen(
        new Exchange.Listener() {
          @Override
          public void onWritabilityChanged() {
            JsonCall.this.onWritabilityChanged();
          }

          @Override
          public void onClosed() {
            JsonCall.this.onClosed();
          }
        });
    open();
  }

  // --- requests

  @Override
  @SuppressWarnings("unchecked") // The builder of a message makes messages of its class.
  boolean deliverNext(CallHandler<Q> to) {
    Message.Builder message = method().empty().newBuilderForType();
    try {
      // As in etcd, a request without a body is an empty message, and a second one is ignored.
      if (input.readNext(message) || isFirst && !method().isStreaming()) {
        isFirst = false;
        pass((Q) message.build(), to);
      } else {
        passEnd(to);
      }
    } catch (MalformedJsonException e) {
      refuse(e);
    }
    return true;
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
    if (method().isStreaming()) {
      beginStream();
      exchange
          .sendChunk(MessageJson.replyLine(message))
          .addListener(sent -> memory().release(reserved));
    } else {
      reply = MessageJson.reply(message);
      replyBytes = reserved;
    }
  }

  private void beginStream() {
    if (!exchange.isStreaming()) {
      exchange.beginStream(Gateway.JSON);
    }
  }

  @Override
  public void end(GrpcStatus status) {
    if (hasEnded()) {
      return;
    }
    finish();
    if (!method().isStreaming() || !status.isOk() && !exchange.isStreaming()) {
      String json = status.isOk() && reply != null ? reply : MessageJson.error(status);
      exchange
          .respond(new Page(status.httpStatus().code(), Gateway.JSON, json))
          .addListener(sent -> memory().release(replyBytes));
      return;
    }
    beginStream();
    if (!status.isOk()) {
      exchange.sendChunk(MessageJson.errorLine(status));
    }
    exchange.endStream();
  }

  @Override
  void finish() {
    input.close();
    super.finish();
  }

  @Override
  public boolean isWritable() {
    return exchange.isWritable();
  }

  @Override
  public EventExecutor eventLoop() {
    return exchange.eventLoop();
  }

  @Override
  public Budget watchers() {
    return watchers;
  }
}
