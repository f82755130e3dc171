package conclave.etcd.grpc;

import conclave.etcd.rpc.GrpcStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The headers of gRPC's requests and replies. */
final class GrpcHeaders {
  /** The only compression that requests may have. Replies have none. */
  static final String GZIP = "gzip";

  private static final AsciiString STATUS = AsciiString.cached("grpc-status");
  private static final AsciiString MESSAGE = AsciiString.cached("grpc-message");
  private static final AsciiString CONTENT_TYPE = AsciiString.cached("content-type");
  private static final AsciiString GRPC = AsciiString.cached("application/grpc");
  private static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");
  private static final AsciiString NEEDS_LEADER = AsciiString.cached("hasleader");
  private static final AsciiString TOKEN = AsciiString.cached("token");
  private static final AsciiString AUTHORIZATION = AsciiString.cached("authorization");
  private static final AsciiString HTTP_OK = AsciiString.cached("200");

  /** The headers before the first message. */
  static final Http2Headers BEGIN =
      ReadOnlyHttp2Headers.serverHeaders(false, HTTP_OK, CONTENT_TYPE, GRPC);

  private static final Http2Headers OK =
      ReadOnlyHttp2Headers.trailers(false, STATUS, AsciiString.cached("0"));

  private GrpcHeaders() {}

  static boolean isGrpc(Http2Headers request) {
    CharSequence type = request.get(CONTENT_TYPE);
    return type != null && AsciiString.of(type).startsWith(GRPC);
  }

  /** The name of the method by which requests are compressed, or null. */
  static @Nullable String compression(Http2Headers request) {
    CharSequence encoding = request.get(ENCODING);
    return encoding == null || AsciiString.contentEquals("identity", encoding)
        ? null
        : encoding.toString();
  }

  /** The token of a user, or an empty text. As in etcd, {@code token} takes precedence. */
  static String token(Http2Headers request) {
    return request.get(TOKEN, request.get(AUTHORIZATION, "")).toString();
  }

  /** Whether the client prefers an error to a server without a leader. */
  static boolean needsLeader(Http2Headers request) {
    return request.contains(NEEDS_LEADER, "true", false);
  }

  /** The trailers after messages. */
  static Http2Headers trailers(GrpcStatus status) {
    return status.isOk() ? OK : add(status, new DefaultHttp2Headers(false));
  }

  /** The only headers of a reply without messages. */
  static Http2Headers onlyTrailers(GrpcStatus status) {
    return add(status, new DefaultHttp2Headers(false).status(HTTP_OK).set(CONTENT_TYPE, GRPC));
  }

  /** The only headers of the reply to a call with an unknown method or compression. */
  static Http2Headers unimplemented(String why) {
    return onlyTrailers(new GrpcStatus(GrpcStatus.UNIMPLEMENTED, why))
        .set("grpc-accept-encoding", GZIP);
  }

  private static Http2Headers add(GrpcStatus status, Http2Headers headers) {
    headers.set(STATUS, Integer.toString(status.code()));
    if (!status.message().isEmpty()) {
      headers.set(MESSAGE, encode(status.message()));
    }
    return headers;
  }

  /** Encodes everything except printable ASCII characters with percent signs. */
  private static String encode(String text) {
    StringBuilder encoded = new StringBuilder(text.length());
    for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
      if (b >= ' ' && b < 127 && b != '%') {
        encoded.append((char) b);
      } else {
        encoded.append('%').append(String.format(Locale.ROOT, "%02X", b & 0xff));
      }
    }
    return encoded.toString();
  }
}
