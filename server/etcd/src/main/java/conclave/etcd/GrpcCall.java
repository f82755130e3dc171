package conclave.etcd;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import conclave.keyspace.UnavailableException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A call of gRPC on a stream of HTTP/2: each message is a zero byte, its length and its bytes, and
 * the status follows in trailers. Belongs to the event loop of its connection.
 */
final class GrpcCall<Q extends Message> extends Call<Q> {
  private static final int PREFIX_BYTES = 5;
  private static final int LEADER_CHECKS = 3;

  /** Up to this size, encoding into an array and copying it is faster than encoding in place. */
  private static final int SMALL_BYTES = 4_096;

  private final GrpcConnection connection;
  private final Http2Stream stream;
  private final RpcMethods methods;
  private ByteBuf input = Unpooled.EMPTY_BUFFER;
  private int inputBudget;
  private @Nullable Future<?> inputTimer;
  private long messageCount;
  private int withheldBytes;
  private boolean hasAllRequests;
  private boolean hasSentHeaders;
  private @Nullable Future<?> leaderTimer;
  private int leaderlessChecks;

  GrpcCall(
      GrpcConnection connection,
      Http2Stream stream,
      RpcMethod<Q> method,
      RpcMethods methods,
      ClientIdentity identity) {
    super(method, methods, identity, 1);
    this.connection = connection;
    this.stream = stream;
    this.methods = methods;
  }

  /**
   * Begins the call.
   *
   * @param isLast whether the client sends no message
   * @param needsLeader whether the call must end when the server has lost its leader for some time
   */
  void start(boolean isLast, boolean needsLeader) {
    hasAllRequests = isLast;
    if (needsLeader && method().isStreaming()) {
      long intervalMs = methods.options().leaderTimeoutMs() / LEADER_CHECKS;
      leaderTimer =
          eventLoop()
              .scheduleWithFixedDelay(
                  this::checkLeader, intervalMs, intervalMs, TimeUnit.MILLISECONDS);
    }
    open();
  }

  private void checkLeader() {
    leaderlessChecks = methods.hasLeader() ? 0 : leaderlessChecks + 1;
    if (leaderlessChecks == LEADER_CHECKS) {
      end(GrpcStatus.of(UnavailableException.Reason.NO_LEADER));
    }
  }

  // --- requests

  /** Returns how many bytes the client may send in place of these. */
  int onData(ByteBuf data, boolean isLast) {
    hasAllRequests |= isLast;
    if (hasEnded()) {
      return data.readableBytes();
    }
    int bytes = data.readableBytes();
    if (input.isReadable() || !isWhole(data)) {
      if (!memory().take(bytes)) {
        end(GrpcStatus.of(UnavailableException.Reason.TOO_MANY_REQUESTS));
        return bytes;
      }
      inputBudget += bytes;
      if (inputTimer == null) {
        startInputTimer();
      }
    }
    input =
        ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(
            connection.context().alloc(), input, data.retain());
    withheldBytes += bytes;
    deliver();
    return 0;
  }

  private void startInputTimer() {
    long before = messageCount;
    inputTimer =
        eventLoop()
            .schedule(
                () -> {
                  if (messageCount == before && !isWhole(input)) {
                    end(GrpcStatus.of(UnavailableException.Reason.TIMED_OUT));
                  } else {
                    startInputTimer();
                  }
                },
                methods.options().requestTimeoutMs(),
                TimeUnit.MILLISECONDS);
  }

  void onRequestsEnd() {
    hasAllRequests = true;
    deliver();
  }

  @Override
  boolean deliverNext(CallHandler<Q> to) {
    connection.consume(stream, withheldBytes);
    withheldBytes = 0;
    GrpcStatus malformed = checkPrefix();
    if (malformed != null) {
      end(malformed);
      return false;
    }
    if (!isWhole(input)) {
      if (hasAllRequests) {
        endRequests(to);
      }
      return false;
    }
    if (!method().isStreaming() && !hasAllRequests) {
      return false;
    }
    Q request = read();
    if (request == null) {
      return false;
    }
    pass(request, to);
    return true;
  }

  private void endRequests(CallHandler<Q> to) {
    if (input.isReadable() || !method().isStreaming()) {
      end(new GrpcStatus(GrpcStatus.INTERNAL, "unexpected EOF"));
    } else {
      passEnd(to);
    }
  }

  private static long messageBytes(ByteBuf data) {
    return data.getUnsignedInt(data.readerIndex() + 1);
  }

  private static boolean isWhole(ByteBuf data) {
    return data.readableBytes() >= PREFIX_BYTES
        && data.readableBytes() >= PREFIX_BYTES + messageBytes(data);
  }

  private @Nullable GrpcStatus checkPrefix() {
    if (input.readableBytes() < PREFIX_BYTES) {
      return null;
    }
    if (input.getByte(input.readerIndex()) != 0) {
      return new GrpcStatus(
          GrpcStatus.UNIMPLEMENTED, "grpc: Decompressor is not installed for grpc-encoding");
    }
    long length = messageBytes(input);
    int maxLength = methods.options().maxMessageBytes();
    if (length > maxLength) {
      return new GrpcStatus(
          GrpcStatus.RESOURCE_EXHAUSTED,
          "grpc: received message larger than max (" + length + " vs. " + maxLength + ")");
    }
    return !method().isStreaming() && input.readableBytes() > PREFIX_BYTES + length
        ? new GrpcStatus(GrpcStatus.INTERNAL, "more than one request")
        : null;
  }

  /** Reads the next message; returns null if it is malformed, and ends the call. */
  private @Nullable Q read() {
    messageCount++;
    int length = (int) messageBytes(input);
    input.skipBytes(PREFIX_BYTES);
    ByteBuf bytes = input.readSlice(length);
    try {
      return method().parse(CodedInputStream.newInstance(bytes.nioBuffer()));
    } catch (InvalidProtocolBufferException e) {
      end(
          new GrpcStatus(
              GrpcStatus.INTERNAL, "grpc: error unmarshalling request: " + e.getMessage()));
      return null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      if (!input.isReadable()) {
        releaseInput();
      }
    }
  }

  private void releaseInput() {
    input.release();
    input = Unpooled.EMPTY_BUFFER;
    memory().release(inputBudget);
    inputBudget = 0;
    if (inputTimer != null) {
      inputTimer.cancel(false);
      inputTimer = null;
    }
  }

  // --- replies

  @Override
  public void send(Message reply) {
    if (hasEnded()) {
      return;
    }
    int bytes = reply.getSerializedSize();
    long reserved = reserved(bytes);
    if (reserved < 0) {
      return;
    }
    ChannelPromise promise = connection.context().newPromise();
    if (reserved > 0) {
      promise.addListener(sent -> memory().release(reserved));
    }
    if (!hasSentHeaders) {
      hasSentHeaders = true;
      connection.write(stream, GrpcHeaders.BEGIN, false);
    }
    connection.write(stream, frame(reply, bytes), promise);
  }

  private ByteBuf frame(Message message, int bytes) {
    ByteBuf frame = connection.context().alloc().ioBuffer(PREFIX_BYTES + bytes);
    frame.writeByte(0).writeInt(bytes);
    if (bytes <= SMALL_BYTES) {
      return frame.writeBytes(message.toByteArray());
    }
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(frame.nioBuffer(PREFIX_BYTES, bytes));
      message.writeTo(out);
      out.flush();
    } catch (IOException e) {
      frame.release();
      throw new UncheckedIOException(e);
    }
    return frame.writerIndex(PREFIX_BYTES + bytes);
  }

  @Override
  public void end(GrpcStatus status) {
    if (hasEnded()) {
      return;
    }
    finish();
    Http2Headers headers =
        hasSentHeaders ? GrpcHeaders.trailers(status) : GrpcHeaders.onlyTrailers(status);
    ChannelFuture end = connection.write(stream, headers, true);
    if (!hasAllRequests) {
      connection.closeAfterReplies(stream, end);
    }
  }

  @Override
  void finish() {
    releaseInput();
    if (leaderTimer != null) {
      leaderTimer.cancel(false);
    }
    super.finish();
  }

  @Override
  public boolean isWritable() {
    return connection.isWritable(stream);
  }

  @Override
  public EventExecutor eventLoop() {
    return connection.eventLoop();
  }

  @Override
  public Budget watchers() {
    return connection.watchers();
  }
}
