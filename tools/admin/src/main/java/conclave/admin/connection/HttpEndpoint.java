package conclave.admin.connection;

import conclave.client.TlsOptions;
import conclave.protocol.HostPort;
import conclave.protocol.security.HostNames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP port of a server: its AdminServer, or its port for etcd. Requests block, use no proxy and
 * follow no redirect. Endpoints with the same URL are equal. Thread-safe.
 */
public final class HttpEndpoint {
  private static final int CONNECT_MS = 2_000;
  public static final int MAX_BODY_BYTES = 32 << 20;

  /** An answer is in a growing buffer, in an array, and in the parsed values. */
  private static final int COPIES = 4;

  /** The objects of a parsed value, which a comma or a brace announces. */
  private static final int VALUE_BYTES = 120;

  /** A body exceeds the caller's limit. */
  public static final class TooLargeException extends IOException {
    private static final long serialVersionUID = 1;

    TooLargeException(int mostBytes) {
      super("the answer has more than " + mostBytes + " bytes");
    }
  }

  /** A status, and a body that the caller reads as it arrives. */
  public record Response(int status, InputStream body) implements AutoCloseable {
    /** Reads the body. */
    public byte[] bytes() throws IOException {
      return bytes(MAX_BODY_BYTES, 0, bytes -> {});
    }

    /** Does the same, but gives up on a body that still trickles in after this time. */
    public byte[] bytesWithin(int limitMs) throws IOException {
      return bytes(MAX_BODY_BYTES, limitMs, bytes -> {});
    }

    /**
     * Reads a body of JSON.
     *
     * @param limitMs 0 for no limit
     * @param reserve gets the memory that each piece will take when it is parsed, and may throw
     */
    public byte[] bytes(int mostBytes, int limitMs, LongConsumer reserve) throws IOException {
      long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMs);
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      byte[] piece = new byte[8192];
      for (int count; (count = body.read(piece)) >= 0; ) {
        if (all.size() + count > mostBytes) {
          throw new TooLargeException(mostBytes);
        }
        if (limitMs > 0 && System.nanoTime() - deadline > 0) {
          throw new SocketTimeoutException("the answer hasn't ended within " + limitMs + " ms");
        }
        long values = 0;
        for (int i = 0; i < count; i++) {
          values += piece[i] == ',' || piece[i] == '{' ? 1 : 0;
        }
        reserve.accept((long) COPIES * count + VALUE_BYTES * values);
        all.write(piece, 0, count);
      }
      return all.toByteArray();
    }

    /** Whether the server wants other credentials. */
    public boolean isRefusal() {
      return status == HttpURLConnection.HTTP_UNAUTHORIZED
          || status == HttpURLConnection.HTTP_FORBIDDEN;
    }

    @Override
    public void close() throws IOException {
      body.close();
    }
  }

  /** What must succeed once before the first request is sent. */
  interface Check {
    void run() throws IOException;
  }

  private final URI url;
  private final @Nullable TlsOptions tls;
  private final List<String> authorizations;
  private volatile @Nullable Check pending;

  /**
   * @param url to which the paths of requests are appended
   * @param tls for {@code https}; null for the JVM's defaults
   */
  public HttpEndpoint(URI url, @Nullable TlsOptions tls) {
    this(url, tls, List.of());
  }

  /**
   * @param authorizations the headers {@code Authorization} of every request
   */
  HttpEndpoint(URI url, @Nullable TlsOptions tls, List<String> authorizations) {
    this.authorizations = authorizations;
    this.url = url;
    this.tls = tls;
  }

  /** Returns null unless the text is a URL of HTTP or HTTPS with a host. */
  public static @Nullable URI parse(String text) {
    try {
      URI url = new URI(text);
      boolean isHttp = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
      return isHttp && HostPort.ofAuthority(url.getRawAuthority(), -1) != null ? url : null;
    } catch (URISyntaxException e) {
      return null;
    }
  }

  /**
   * Returns the host and the port of a URL; the port is the scheme's if the URL has none.
   *
   * @throws IllegalArgumentException if the URL has no host
   */
  public static HostPort address(URI url) {
    return address(url, "https".equals(url.getScheme()) ? 443 : 80);
  }

  /** Does the same with another default for the port. */
  public static HostPort address(URI url, int defaultPort) {
    HostPort address = HostPort.ofAuthority(url.getRawAuthority(), defaultPort);
    if (address == null) {
      throw new IllegalArgumentException(url + " has no host");
    }
    return address;
  }

  /** Returns the same port and path at another host. */
  public static URI atHost(URI url, String host) {
    return URI.create(
        url.getScheme() + "://" + new HostPort(host, address(url).port()) + url.getRawPath());
  }

  public URI url() {
    return url;
  }

  HttpEndpoint with(List<String> otherAuthorizations) {
    return new HttpEndpoint(url, tls, otherAuthorizations);
  }

  HttpEndpoint checkedBy(Check check) {
    HttpEndpoint checked = new HttpEndpoint(url, tls, authorizations);
    checked.pending = check;
    return checked;
  }

  /**
   * Requests a page.
   *
   * @param timeoutMs for each read; 0 for no limit
   */
  public Response get(String path, int timeoutMs) throws IOException {
    return response(open(path, timeoutMs));
  }

  /**
   * Sends a request at most once.
   *
   * @param timeoutMs for each read; 0 for no limit
   * @throws ConnectException if the request was not sent
   */
  public Response post(String path, Map<String, String> headers, byte[] body, int timeoutMs)
      throws IOException {
    HttpURLConnection http = open(path, timeoutMs);
    headers.forEach(http::setRequestProperty);
    http.setDoOutput(true);
    // In any other mode, the JDK repeats a POST whose answer is lost.
    http.setFixedLengthStreamingMode(body.length);
    try {
      http.connect();
    } catch (IOException e) {
      throw unsent(isWrongHost(e) ? explained(e) : e);
    }
    try (OutputStream out = http.getOutputStream()) {
      out.write(body);
    } catch (IOException e) {
      throw explained(e);
    }
    return response(http);
  }

  private ConnectException unsent(IOException cause) {
    ConnectException unsent = new ConnectException(url + ": " + cause.getMessage());
    unsent.initCause(cause);
    return unsent;
  }

  private HttpURLConnection open(String path, int timeoutMs) throws IOException {
    Check check = pending;
    if (check != null) {
      try {
        check.run();
      } catch (IOException e) {
        throw unsent(e);
      }
      pending = null;
    }
    URI whole = URI.create(url.toString().replaceFirst("/$", "") + path);
    HttpURLConnection http = (HttpURLConnection) whole.toURL().openConnection(Proxy.NO_PROXY);
    authorizations.forEach(each -> http.addRequestProperty("Authorization", each));
    http.setInstanceFollowRedirects(false);
    http.setConnectTimeout(CONNECT_MS);
    http.setReadTimeout(timeoutMs);
    if (tls != null && http instanceof HttpsURLConnection https) {
      https.setSSLSocketFactory(tls.context().getSocketFactory());
      // The JDK would keep the connection, but reuse it only with the same factory.
      https.setRequestProperty("Connection", "close");
      if (!tls.verifyHostname()) {
        https.setHostnameVerifier((host, session) -> true);
      }
    }
    if (http instanceof HttpsURLConnection https
        && (tls == null || tls.verifyHostname())
        && HostNames.isRefusedByJdk(address(url).host())) {
      https.setHostnameVerifier(HttpEndpoint::isVerified);
    }
    return http;
  }

  private static boolean isVerified(String host, SSLSession session) {
    try {
      HostNames.verify(host, session);
      return true;
    } catch (SSLPeerUnverifiedException otherHost) {
      return false;
    }
  }

  /** Returns a possible reason why a server has closed a connection without an answer. */
  public static String whyClosed(@Nullable TlsOptions tls) {
    return tls == null
        ? "if it expects TLS, use --cacert or --profile"
        : "it may refuse this certificate as withdrawn or not listed";
  }

  /** Whether {@link #isVerified} has refused the server. Only the JDK's message shows that. */
  private static boolean isWrongHost(IOException e) {
    return String.valueOf(e.getMessage()).contains("HTTPS hostname");
  }

  private IOException explained(IOException e) {
    if (isWrongHost(e)) {
      return new SSLPeerUnverifiedException(
          "the server's certificate is not for " + address(url).host());
    }
    // Subclasses stand for timeouts, and for failed connections and handshakes.
    boolean isClosed = e.getClass() == SocketException.class || e.getClass() == IOException.class;
    return isClosed && tls != null && url.getScheme().equals("https")
        ? new IOException(e.getMessage() + "; " + whyClosed(tls), e)
        : e;
  }

  private Response response(HttpURLConnection http) throws IOException {
    int status;
    try {
      status = http.getResponseCode();
    } catch (IOException e) {
      throw explained(e);
    }
    InputStream body = status < 400 ? http.getInputStream() : http.getErrorStream();
    return new Response(status, body == null ? InputStream.nullInputStream() : body);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof HttpEndpoint endpoint && url.equals(endpoint.url);
  }

  @Override
  public int hashCode() {
    return url.hashCode();
  }

  @Override
  public String toString() {
    return url.toString();
  }
}
