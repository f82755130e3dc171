package conclave.etcd.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import conclave.etcd.auth.ClientIdentity;
import conclave.etcd.call.Call;
import conclave.etcd.call.LeaderCheck;
import conclave.etcd.call.RpcMethods;
import conclave.etcd.rpc.CallHandler;
import conclave.etcd.rpc.GrpcStatus;
import conclave.etcd.rpc.LazyMessage;
import conclave.etcd.rpc.PieceEncoder;
import conclave.etcd.rpc.RpcMethod;
import conclave.etcd.wire.TxnRequest;
import conclave.keyspace.Refusal;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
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
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.zip.DataFormatException;
import org.jspecify.annotations.Nullable;

/**
 * A call of gRPC on a stream of HTTP/2: each message is a flag for compression, its length and its
 * bytes, and the status follows in trailers. Belongs to the event loop of its connection.
 */
final class GrpcCall<Q extends Message> extends Call<Q> implements StreamListener {
  private static final int PREFIX_BYTES = 5;

  /** Up to this size, encoding into an array and copying it is faster than encoding in place. */
  private static final int SMALL_BYTES = 4_096;

  /** A large request that is silent for this long lets the next one of its tenant begin. */
  private static final int STALL_MS = 1_000;

  private final GrpcConnection connection;
  private final Http2Stream stream;
  private final RpcMethods methods;
  private final boolean usesGzip;
  private ByteBuf input = Unpooled.EMPTY_BUFFER;
  private int inputBudget;
  private @Nullable Future<?> inputTimer;
  private @Nullable Future<?> stallTimer;
  private long messageCount;
  private int withheldBytes;
  private Upload upload = Upload.NONE;
  private boolean hasAllRequests;
  private boolean hasSentHeaders;
  private @Nullable LeaderCheck leaderCheck;

  /** The state of a request that is longer than the call's window, as sent or when inflated. */
  private enum Upload {
    NONE,
    WAITING,
    PERMITTED
  }

  GrpcCall(
      GrpcConnection connection,
      Http2Stream stream,
      RpcMethod<Q> method,
      RpcMethods methods,
      ClientIdentity identity,
      boolean usesGzip) {
    super(method, methods, identity, connection.accounts(), 1);
    this.connection = connection;
    this.stream = stream;
    this.methods = methods;
    this.usesGzip = usesGzip;
  }

  /**
   * Begins the call.
   *
   * @param isLast whether the client sends no message
   * @param needsLeader whether the call waits for a leader, and ends if there is none for some time
   */
  void start(boolean isLast, boolean needsLeader) {
    hasAllRequests = isLast;
    if (!needsLeader) {
      open(0);
      return;
    }
    LeaderCheck check = new LeaderCheck(methods, this);
    leaderCheck = check;
    check.await(() -> {
      if (method().isStreaming()) {
        check.repeat();
      }
      open(0);
    });
  }

  // --- requests

  @Override
  public int onData(ByteBuf data, boolean isLast) {
    hasAllRequests |= isLast;
    if (hasEnded()) {
      return data.readableBytes();
    }
    int bytes = data.readableBytes();
    if (input.isReadable() || !isWhole(data)) {
      if (!reserveInput(bytes)) {
        return bytes;
      }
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

  /** Returns false if the port has too little memory, and ends the call. */
  private boolean reserveInput(int bytes) {
    if (!requestMemory().take(bytes)) {
      endForLackOfMemory();
      return false;
    }
    inputBudget += bytes;
    return true;
  }

  private void startInputTimer() {
    long before = messageCount;
    inputTimer =
        eventLoop()
            .schedule(
                () -> {
                  if (messageCount == before && !isWhole(input) && upload != Upload.WAITING) {
                    end(GrpcStatus.of(UnavailableException.Reason.TIMED_OUT));
                  } else {
                    startInputTimer();
                  }
                },
                methods.options().requestTimeoutMs(),
                TimeUnit.MILLISECONDS);
  }

  @Override
  public void onRequestsEnd() {
    hasAllRequests = true;
    deliver();
  }

  @Override
  protected boolean deliverNext(CallHandler<Q> to) {
    GrpcStatus malformed = checkPrefix();
    if (malformed == null) {
      awaitUploadIfLarge();
    }
    connection.windows().consume(stream, withheldBytes);
    withheldBytes = 0;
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
    Q request = isCompressed() ? readCompressed() : read();
    if (request == null) {
      return false;
    }
    pass(request, to);
    return true;
  }

  /** Leaves the rest of a large request at the client until it has its turn. */
  private void awaitUploadIfLarge() {
    if (upload != Upload.NONE
        || method().isStreaming()
        || input.readableBytes() < PREFIX_BYTES
        || PREFIX_BYTES + messageBytes(input) <= RequestWindows.CALL_BYTES) {
      return;
    }
    int bytes = PREFIX_BYTES + (int) messageBytes(input);
    upload = Upload.WAITING;
    connection.windows().suspend(stream);
    // The inflated size is unknown until the end of the message arrives.
    int turnBytes = isCompressed() ? methods.options().maxMessageBytes() : bytes;
    ticket().awaitUpload(turnBytes, () -> permitUpload(bytes));
  }

  private void permitUpload(int bytes) {
    if (!hasEnded()) {
      upload = Upload.PERMITTED;
      if (!hasAllRequests) {
        Objects.requireNonNull(inputTimer).cancel(false);
        startInputTimer();
        connection.windows().permit(stream, bytes);
      }
      endTurnIfStalled();
      deliver();
    }
  }

  /** The call continues without its turn. The port's memory still limits what it receives. */
  private void endTurnIfStalled() {
    int before = input.readableBytes();
    stallTimer =
        eventLoop()
            .schedule(
                () -> {
                  if (input.readableBytes() == before) {
                    ticket().endUpload();
                  } else {
                    endTurnIfStalled();
                  }
                },
                STALL_MS,
                TimeUnit.MILLISECONDS);
  }

  @Override
  protected void countInReplica(long bytes) {
    if (upload == Upload.NONE) {
      connection.windows().countInReplica(bytes);
    }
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

  private boolean isCompressed() {
    return usesGzip && input.getByte(input.readerIndex()) == 1;
  }

  private @Nullable GrpcStatus checkPrefix() {
    if (input.readableBytes() < PREFIX_BYTES) {
      return null;
    }
    if (input.getByte(input.readerIndex()) != 0 && !isCompressed()) {
      return new GrpcStatus(
          GrpcStatus.UNIMPLEMENTED, "grpc: Decompressor is not installed for grpc-encoding");
    }
    long length = messageBytes(input);
    if (length > methods.options().maxMessageBytes()) {
      return tooLarge("message", length);
    }
    return !method().isStreaming() && input.readableBytes() > PREFIX_BYTES + length
        ? new GrpcStatus(GrpcStatus.INTERNAL, "more than one request")
        : null;
  }

  private GrpcStatus tooLarge(String what, long bytes) {
    int maxBytes = methods.options().maxMessageBytes();
    return new GrpcStatus(
        GrpcStatus.RESOURCE_EXHAUSTED,
        "grpc: received " + what + " larger than max (" + bytes + " vs. " + maxBytes + ")");
  }

  /** Reads the next message; returns null if it is malformed, and ends the call. */
  private @Nullable Q read() {
    return consume(CodedInputStream.newInstance(nextMessage().nioBuffer()));
  }

  /** Like {@link #read}, but also returns null while the message waits for its turn. */
  private @Nullable Q readCompressed() {
    try {
      GzipMessage message = new GzipMessage(nextMessage());
      long bytes = message.inflatedBytes();
      if (bytes > methods.options().maxMessageBytes()) {
        end(tooLarge("message after decompression", bytes));
      } else if (upload == Upload.NONE
          && !method().isStreaming()
          && bytes > RequestWindows.CALL_BYTES) {
        awaitTurnToInflate((int) bytes);
      } else if (upload != Upload.WAITING) {
        return inflate(message);
      }
    } catch (DataFormatException e) {
      end(
          new GrpcStatus(
              GrpcStatus.INTERNAL,
              "grpc: failed to decompress the received message: " + e.getMessage()));
    }
    return null;
  }

  /** Flow control can't hold back a request that is large only when inflated, so it waits here. */
  private void awaitTurnToInflate(int bytes) {
    if (reserveInput(input.readableBytes() - inputBudget)) {
      upload = Upload.WAITING;
      ticket().awaitUpload(bytes, () -> permitUpload(bytes));
    }
  }

  private @Nullable Q inflate(GzipMessage message) throws DataFormatException {
    if (!requestMemory().take(message.inflatedBytes())) {
      endForLackOfMemory();
      return null;
    }
    try {
      return consume(CodedInputStream.newInstance(message.inflate()));
    } finally {
      requestMemory().release(message.inflatedBytes());
    }
  }

  private ByteBuf nextMessage() {
    return input.slice(input.readerIndex() + PREFIX_BYTES, (int) messageBytes(input));
  }

  /** Parses the content of the next message, and removes that message from the input. */
  private @Nullable Q consume(CodedInputStream content) {
    messageCount++;
    input.skipBytes(PREFIX_BYTES + (int) messageBytes(input));
    try {
      return method().parse(content);
    } catch (InvalidProtocolBufferException e) {
      end(malformed(String.valueOf(e.getMessage())));
      return null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      if (!input.isReadable()) {
        releaseInput();
      }
    }
  }

  private GrpcStatus malformed(String why) {
    // Protobuf has no type for this failure.
    return method().empty() instanceof TxnRequest && why.contains("too many levels of nesting")
        ? GrpcStatus.of(Refusal.TOO_MANY_OPERATIONS)
        : new GrpcStatus(GrpcStatus.INTERNAL, "grpc: error unmarshalling request: " + why);
  }

  private void releaseInput() {
    input.release();
    input = Unpooled.EMPTY_BUFFER;
    requestMemory().release(inputBudget);
    inputBudget = 0;
    if (inputTimer != null) {
      inputTimer.cancel(false);
      inputTimer = null;
    }
    if (stallTimer != null) {
      stallTimer.cancel(false);
      stallTimer = null;
    }
  }

  @Override
  public CompletionStage<Reply> executeUnlessCancelled(Request request) {
    ReadTurns.readAllOnce(connection.context().channel().config());
    return super.executeUnlessCancelled(request);
  }

  // --- replies

  @Override
  public void send(LazyMessage reply) {
    if (LazyMessage.sizeBytes(reply) > Integer.MAX_VALUE) {
      end(
          new GrpcStatus(
              GrpcStatus.RESOURCE_EXHAUSTED,
              "grpc: trying to send message larger than max (2 GiB); use limit or RangeStream"));
    } else {
      super.send(reply);
    }
  }

  @Override
  protected void write(Message reply, long reservedBytes) {
    ChannelFuture sent = writeData(frame(reply, reply.getSerializedSize()));
    if (reservedBytes > 0) {
      sent.addListener(done -> memory().release(reservedBytes));
    }
  }

  @Override
  protected PieceEncoder encoder(Object reply) {
    return new GrpcPieces(reply);
  }

  @Override
  protected ChannelFuture writePiece(byte[] piece) {
    return writeData(Unpooled.wrappedBuffer(piece));
  }

  private ChannelFuture writeData(ByteBuf data) {
    if (!hasSentHeaders) {
      hasSentHeaders = true;
      connection.write(stream, GrpcHeaders.BEGIN, false);
    }
    ChannelPromise sent = connection.context().newPromise();
    connection.write(stream, data, false, sent);
    return sent;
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
  protected void writeEnd(GrpcStatus status, boolean isTruncated) {
    Http2Headers headers =
        hasSentHeaders ? GrpcHeaders.trailers(status) : GrpcHeaders.onlyTrailers(status);
    ChannelFuture end = connection.write(stream, headers, true);
    if (!hasAllRequests) {
      connection.closeAfterReplies(stream, end);
    }
  }

  @Override
  protected void finish() {
    releaseInput();
    if (leaderCheck != null) {
      leaderCheck.cancel();
    }
    super.finish();
  }

  @Override
  protected boolean isTransportWritable() {
    return connection.isWritable(stream);
  }

  @Override
  public EventExecutor eventLoop() {
    return connection.eventLoop();
  }
}
