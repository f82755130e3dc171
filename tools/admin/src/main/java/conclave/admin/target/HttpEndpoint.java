package conclave.admin.target;

import conclave.client.TlsOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP port of a server: its AdminServer, or its port for etcd. Requests block, use no proxy and
 * follow no redirect.
 *
 * @param url to which the paths of requests are appended
 * @param tls for {@code https}; null for the JVM's defaults
 */
public record HttpEndpoint(URI url, @Nullable TlsOptions tls) {
  private static final int CONNECT_MS = 2_000;

  /** A status, and a body that the caller reads as it arrives. */
  public record Response(int status, InputStream body) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      body.close();
    }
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
      ConnectException unsent = new ConnectException(url + ": " + e.getMessage());
      unsent.initCause(e);
      throw unsent;
    }
    try (OutputStream out = http.getOutputStream()) {
      out.write(body);
    }
    return response(http);
  }

  private HttpURLConnection open(String path, int timeoutMs) throws IOException {
    URI whole = URI.create(url.toString().replaceFirst("/$", "") + path);
    HttpURLConnection http = (HttpURLConnection) whole.toURL().openConnection(Proxy.NO_PROXY);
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
    return http;
  }

  private static Response response(HttpURLConnection http) throws IOException {
    int status = http.getResponseCode();
    InputStream body = status < 400 ? http.getInputStream() : http.getErrorStream();
    return new Response(status, body == null ? InputStream.nullInputStream() : body);
  }
}
