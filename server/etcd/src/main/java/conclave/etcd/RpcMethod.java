package conclave.etcd;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import java.io.IOException;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A method of the API.
 *
 * @param path service and method as in gRPC, for example {@code /etcdserverpb.KV/Range}
 * @param empty a request without content, which knows how to parse others
 * @param isStreaming whether a call has several messages
 * @param open begins a call
 */
record RpcMethod<Q extends Message>(
    String path, Q empty, boolean isStreaming, Function<ReplyStream, CallHandler<Q>> open) {

  /** A method with one request and one reply. */
  static <Q extends Message> RpcMethod<Q> unary(
      String path, Q empty, BiConsumer<Q, ReplyStream> action) {
    return new RpcMethod<>(
        path, empty, false, replies -> request -> action.accept(request, replies));
  }

  static <Q extends Message> RpcMethod<Q> streaming(
      String path, Q empty, Function<ReplyStream, CallHandler<Q>> open) {
    return new RpcMethod<>(path, empty, true, open);
  }

  @SuppressWarnings("unchecked") // The parser of a message returns messages of its class.
  Q parse(CodedInputStream in) throws IOException {
    return (Q) empty.getParserForType().parseFrom(in);
  }
}
