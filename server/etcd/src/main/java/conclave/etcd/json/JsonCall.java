package conclave.etcd.json;

import com.google.protobuf.Message;
import conclave.etcd.auth.ClientIdentity;
import conclave.etcd.call.Call;
import conclave.etcd.call.PortClients;
import conclave.etcd.call.RpcMethods;
import conclave.etcd.json.MessageReader.MalformedJsonException;
import conclave.etcd.rpc.CallHandler;
import conclave.etcd.rpc.GrpcStatus;
import conclave.etcd.rpc.PieceEncoder;
import conclave.etcd.rpc.RpcMethod;
import conclave.http.Exchange;
import conclave.http.HttpPort;
import conclave.http.Page;
import conclave.protocol.status.ClientKind;
import conclave.protocol.status.ClientTie;
import conclave.replica.admission.MovableClient;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.EventExecutor;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A call with JSON over HTTP. The body of the request has the messages of the client. The replies
 * of a streaming method are one object a line. Belongs to the event loop of its connection.
 */
final class JsonCall<Q extends Message> extends Call<Q> implements MovableClient {
  /** As text and as bytes, both in base64. */
  private static final int COPIES = 4;

  private final Exchange exchange;
  private final PortClients clients;
  private final int bodyBytes;

  /** Null while there is nothing to read, because even an empty reader holds large buffers. */
  private @Nullable MessageReader input;

  /** Null if the whole body has arrived before the call. */
  private final @Nullable OpenBody openBody;

  private @Nullable String reply;
  private long replyBytes;
  private boolean isFirst = true;

  JsonCall(Exchange exchange, RpcMethod<Q> method, RpcMethods methods, ClientIdentity identity) {
    // Each call counts as a connection, which in HTTP/1.1 has one call at a time.
    super(
        method,
        methods,
        identity,
        methods.newAccounts(exchange.eventLoop(), exchange.request().client()),
        COPIES);
    this.exchange = exchange;
    this.clients = methods.clients();
    String body = exchange.takeBody();
    this.bodyBytes = body.length();
    this.openBody = exchange.hasOpenBody() ? new OpenBody(this, methods.options()) : null;
    this.input = openBody == null ? new MessageReader(body) : null;
  }

  void start() {
    exchange.listen(
        new Exchange.Listener() {
          @Override
          public void onWritabilityChanged() {
            JsonCall.this.onWritabilityChanged();
          }

          @Override
          public void onBody(ByteBuf data, boolean isLast) {
            if (openBody != null && !hasEnded()) {
              openBody.add(data, isLast);
              deliver();
            }
          }

          @Override
          public void onClosed() {
            JsonCall.this.onClosed();
          }

          @Override
          public void onStop(HttpPort.Stop phase) {
            JsonCall.this.onStop(phase);
          }
        });
    if (isLasting()) {
      clients.add(this, eventLoop());
    }
    open(bodyBytes);
  }

  @Override
  public ClientKind kind() {
    return ClientKind.ETCD_STREAMS;
  }

  @Override
  public Set<ClientTie> ties() {
    return Set.of(ClientTie.JSON);
  }

  @Override
  public void release(Set<ClientTie> despite) {
    // Its tie isn't optional.
  }

  // --- requests

  @Override
  @SuppressWarnings("unchecked")
  protected // The builder of a message makes messages of its class.
  boolean deliverNext(CallHandler<Q> to) {
    if (openBody != null) {
      String text = openBody.next();
      if (text == null) {
        return false;
      }
      dropInput();
      input = new MessageReader(text);
    }
    Message.Builder message = method().empty().newBuilderForType();
    try {
      // As in etcd, a request without a body is an empty message, and a second one is ignored.
      if ((input != null && input.readNext(message)) || isFirst && !method().isStreaming()) {
        isFirst = false;
        pass((Q) message.build(), to);
        if (openBody != null) {
          dropInput();
        }
      } else {
        dropInput();
        passEnd(to);
      }
    } catch (MalformedJsonException e) {
      refuse(e);
    }
    return true;
  }

  /** A watch lasts long, and no budget counts the text of its request. */
  private void dropInput() {
    if (input != null) {
      input.close();
      input = null;
    }
  }

  /** As in etcd, a malformed message after others only ends the call. */
  private void refuse(MalformedJsonException malformed) {
    int code = method().isStreaming() ? GrpcStatus.UNKNOWN : GrpcStatus.INVALID_ARGUMENT;
    end(isFirst ? new GrpcStatus(code, String.valueOf(malformed.getMessage())) : GrpcStatus.OK);
  }

  // --- replies

  @Override
  protected void write(Message message, long reservedBytes) {
    if (method().isStreaming()) {
      beginStream();
      exchange
          .sendChunk(MessageJson.replyLine(message))
          .addListener(sent -> memory().release(reservedBytes));
    } else {
      reply = MessageJson.reply(message);
      replyBytes = reservedBytes;
    }
  }

  @Override
  protected PieceEncoder encoder(Object message) {
    return new JsonPieces(message, method().isStreaming());
  }

  @Override
  protected ChannelFuture writePiece(byte[] piece) {
    beginStream();
    return exchange.sendChunk(piece);
  }

  private void beginStream() {
    if (!exchange.isStreaming()) {
      exchange.beginStream(Gateway.JSON);
    }
  }

  @Override
  protected void writeEnd(GrpcStatus status, boolean isTruncated) {
    if (isTruncated) {
      exchange.abort();
      return;
    }
    if (!exchange.isStreaming() && (!method().isStreaming() || !status.isOk())) {
      String json = status.isOk() && reply != null ? reply : MessageJson.error(status);
      exchange
          .respond(new Page(status.httpStatus().code(), Gateway.JSON, json))
          .addListener(sent -> memory().release(replyBytes));
      return;
    }
    beginStream();
    if (!status.isOk() && method().isStreaming()) {
      exchange.sendChunk(MessageJson.errorLine(status));
    }
    exchange.endStream();
  }

  @Override
  protected void finish() {
    dropInput();
    if (openBody != null) {
      openBody.close();
    }
    clients.remove(this);
    super.finish();
    accounts().close();
  }

  @Override
  protected boolean isTransportWritable() {
    return exchange.isWritable();
  }

  @Override
  public EventExecutor eventLoop() {
    return exchange.eventLoop();
  }
}
