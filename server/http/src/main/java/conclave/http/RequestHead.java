package conclave.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/** A request without its body. For any thread. */
public final class RequestHead {
  private final HttpRequest request;
  private final String path;
  private final Map<String, List<String>> query;
  private final InetAddress client;
  private final @Nullable SslHandler tls;
  private final @Nullable X509Certificate certificate;
  private final boolean isAtLoopbackPort;
  private final boolean isFromThisHost;

  private RequestHead(HttpRequest request, Channel channel, InetAddress client) {
    QueryStringDecoder uri = new QueryStringDecoder(request.uri());
    this.request = request;
    this.path = uri.path();
    this.query = uri.parameters();
    this.client = client;
    this.tls = channel.pipeline().get(SslHandler.class);
    this.isFromThisHost =
        client.isLoopbackAddress()
            || channel.localAddress() instanceof InetSocketAddress own
                && client.equals(own.getAddress());
    this.isAtLoopbackPort =
        channel.parent() != null
            && channel.parent().localAddress() instanceof InetSocketAddress port
            && port.getAddress().isLoopbackAddress();
    this.certificate = tls == null ? null : certificateOf(tls);
  }

  /**
   * Parses the head of a request.
   *
   * @throws IllegalArgumentException for malformed percent-encoding
   */
  public static RequestHead of(HttpRequest request, Channel channel, InetAddress client) {
    return new RequestHead(request, channel, client);
  }

  private static @Nullable X509Certificate certificateOf(SslHandler tls) {
    try {
      Certificate[] chain = tls.engine().getSession().getPeerCertificates();
      return chain.length > 0 && chain[0] instanceof X509Certificate first ? first : null;
    } catch (SSLPeerUnverifiedException noCertificate) {
      return null;
    }
  }

  /** As in HTTP, for example {@code GET}. */
  public String method() {
    return request.method().name();
  }

  /** Decoded, without the query. */
  public String path() {
    return path;
  }

  /** The query, with the first value of each name. */
  public Map<String, String> parameters() {
    Map<String, String> parameters = new LinkedHashMap<>();
    query.forEach((name, values) -> parameters.put(name, values.get(0)));
    return parameters;
  }

  /** All values that the query has for a name. */
  public List<String> parameters(String name) {
    return List.copyOf(query.getOrDefault(name, List.of()));
  }

  /** The values of all headers with this name, in any case. */
  public List<String> headers(String name) {
    return request.headers().getAll(name);
  }

  /** The values of the {@code Authorization} headers. */
  public List<String> authorizations() {
    return request.headers().getAll(HttpHeaderNames.AUTHORIZATION);
  }

  /** Whether the client asks to continue with the WebSocket protocol. */
  public boolean isWebSocket() {
    return method().equals("GET")
        && request.headers().containsValue(HttpHeaderNames.UPGRADE, "websocket", true);
  }

  /** The announced length of the body; -1 if there is none. */
  public long bodyBytes() {
    return HttpUtil.getContentLength(request, -1L);
  }

  /**
   * The other end of the connection. Headers such as {@code X-Forwarded-For} don't count, because
   * any client can send them.
   */
  public InetAddress client() {
    return client;
  }

  /** Whether the client's address is a loopback address, or the one that it has connected to. */
  public boolean isFromThisHost() {
    return isFromThisHost;
  }

  /** Whether the port listens only on a loopback address, and the connection has no TLS. */
  boolean isPlainAndLocal() {
    return isAtLoopbackPort && tls == null;
  }

  /** The handler that has checked the client's certificate; null without TLS. */
  public @Nullable SslHandler tls() {
    return tls;
  }

  /** The client's certificate from the TLS handshake; null without one. */
  public @Nullable X509Certificate certificate() {
    return certificate;
  }
}
