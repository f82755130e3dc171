package conclave.etcd.rpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import conclave.keyspace.Limits;
import java.io.IOException;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A method of the API.
 *
 * @param path service and method as in gRPC, for example {@code /etcdserverpb.KV/Range}
 * @param empty a request without content, which knows how to parse others
 * @param open begins a call
 */
public record RpcMethod<Q extends Message>(
    String path, Q empty, Kind kind, Function<ReplyStream, CallHandler<Q>> open) {

  /**
   * The levels of messages in a request. A nested transaction takes two, and counts as an
   * operation, so every deeper request has too many operations.
   */
  public static final int MAX_DEPTH = 2 * (Limits.DEFAULT.operations() + 2);

  /** Which side sends several messages, by the names in gRPC's metrics. */
  public enum Kind {
    UNARY,
    SERVER_STREAM,
    BIDI_STREAM
  }

  /** Whether a call has several messages. */
  public boolean isStreaming() {
    return kind != Kind.UNARY;
  }

  /** A method with one request and one reply. */
  public static <Q extends Message> RpcMethod<Q> unary(
      String path, Q empty, BiConsumer<Q, ReplyStream> action) {
    return new RpcMethod<>(
        path, empty, Kind.UNARY, replies -> request -> action.accept(request, replies));
  }

  /** A method with one request and many replies. A JSON call may omit an empty request. */
  public static <Q extends Message> RpcMethod<Q> serverStreaming(
      String path, Q empty, BiConsumer<Q, ReplyStream> action) {
    return new RpcMethod<>(
        path,
        empty,
        Kind.SERVER_STREAM,
        replies ->
            new CallHandler<Q>() {
              @Override
              public void onMessage(Q request) {
                action.accept(request, replies);
              }

              @Override
              public void onRequestsEnd() {
                onMessage(empty);
              }
            });
  }

  public static <Q extends Message> RpcMethod<Q> streaming(
      String path, Q empty, Function<ReplyStream, CallHandler<Q>> open) {
    return new RpcMethod<>(path, empty, Kind.BIDI_STREAM, open);
  }

  @SuppressWarnings("unchecked")
  public // The parser of a message returns messages of its class.
  Q parse(CodedInputStream in) throws IOException {
    in.setRecursionLimit(MAX_DEPTH);
    return (Q) empty.getParserForType().parseFrom(in);
  }
}
