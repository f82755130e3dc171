package conclave.server.http;

import conclave.server.auth.ClientTls;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request for a page.
 *
 * @param method as in HTTP, for example {@code GET}
 * @param path decoded, without the query
 * @param parameters the query; only the first value of each name
 * @param bodyBytes the announced length of the body; -1 if there is none
 * @param client the other end of the connection; headers such as {@code X-Forwarded-For} don't
 *     count, because any client can send them
 * @param certificate from the TLS handshake; null without one
 * @param authorizations the {@code Authorization} headers: {@code digest user:password}, {@code ip}
 *     or {@code x509}
 */
public record RequestHead(
    String method,
    String path,
    Map<String, String> parameters,
    long bodyBytes,
    InetAddress client,
    @Nullable X509Certificate certificate,
    List<String> authorizations) {

  /**
   * Parses the head of a request.
   *
   * @param client the address of the connection's other end
   * @throws IllegalArgumentException for malformed percent-encoding or a malformed length
   */
  static RequestHead of(HttpRequest request, Channel channel, InetAddress client) {
    QueryStringDecoder uri = new QueryStringDecoder(request.uri());
    Map<String, String> parameters = new LinkedHashMap<>();
    uri.parameters().forEach((name, values) -> parameters.put(name, values.get(0)));
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    return new RequestHead(
        request.method().name(),
        uri.path(),
        parameters,
        HttpUtil.getContentLength(request, -1L),
        client,
        tls == null ? null : ClientTls.certificateOf(tls),
        request.headers().getAll(HttpHeaderNames.AUTHORIZATION));
  }

  /** Whether the method is GET or HEAD. */
  boolean isRead() {
    return method.equals("GET") || method.equals("HEAD");
  }
}
