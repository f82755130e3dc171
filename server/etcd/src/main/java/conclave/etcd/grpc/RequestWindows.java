package conclave.etcd.grpc;

import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * Limits how much a client of HTTP/2 may send, so that a flood waits at the client. Belongs to the
 * event loop of the connection.
 *
 * <p>Netty refills a window up to its initial size. So an initial size of 0 lets the window run
 * out.
 */
final class RequestWindows {
  /** What a call may send before its turn. Less would race with the client's first calls. */
  static final int CALL_BYTES = Http2CodecUtil.DEFAULT_WINDOW_SIZE;

  /** What a client may send before the server has handled it. */
  private static final int CONNECTION_BYTES = 1 << 20;

  private final GrpcConnection connection;
  private final Http2LocalFlowController windows;
  private final Http2Stream whole;
  private final long maxBytesInReplica;
  private long bytesInReplica;

  RequestWindows(GrpcConnection connection, long maxBytesInReplica) {
    this.connection = connection;
    this.windows = connection.connection().local().flowController();
    this.whole = connection.connection().connectionStream();
    this.maxBytesInReplica = maxBytesInReplica;
  }

  /** The connection has begun. */
  void open() {
    resize(whole, CONNECTION_BYTES);
  }

  /** Lets the client send as many bytes again. */
  void consume(Http2Stream stream, int bytes) {
    try {
      if (bytes > 0 && windows.consumeBytes(stream, bytes)) {
        connection.flushLater();
      }
    } catch (Http2Exception e) {
      connection.onError(connection.context(), true, e);
    }
  }

  /** Lets a call send only the rest of its window. The connection's other calls continue. */
  void suspend(Http2Stream stream) {
    resize(stream, 0);
  }

  /** Lets a suspended call send a whole request. */
  void permit(Http2Stream stream, int requestBytes) {
    // Netty sends an update only when half of the window is used.
    resize(stream, 2 * requestBytes);
  }

  /** Suspends the connection while it has too many small changes in flight. They need no input. */
  void countInReplica(long bytes) {
    boolean wasFull = bytesInReplica > maxBytesInReplica;
    bytesInReplica += bytes;
    boolean isFull = bytesInReplica > maxBytesInReplica;
    if (isFull != wasFull && connection.context().channel().isActive()) {
      resize(whole, isFull ? 0 : CONNECTION_BYTES);
    }
  }

  private void resize(Http2Stream stream, int bytes) {
    try {
      windows.incrementWindowSize(stream, bytes - windows.initialWindowSize(stream));
      connection.flushLater();
    } catch (Http2Exception e) {
      connection.onError(connection.context(), true, e);
    }
  }
}
