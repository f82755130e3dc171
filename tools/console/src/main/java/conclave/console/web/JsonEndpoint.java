package conclave.console.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.TlsOptions;
import conclave.recipes.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.stream.IntStream;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP port of a server that answers in JSON: its AdminServer, or its port for etcd. Requests
 * block, use no proxy and follow no redirect.
 *
 * @param url to which the paths of requests are appended
 * @param tls for {@code https}; null for the JVM's defaults
 */
public record JsonEndpoint(URI url, @Nullable TlsOptions tls) {
  private static final int CONNECT_MS = 2_000;
  private static final int MOST_BYTES = 32 << 20;
  private static final int CHUNK_BYTES = 8 << 10;

  /** An answer is in a growing buffer, in a string, and in the parsed values. */
  private static final int COPIES = 4;

  /** The objects of a parsed value, which a comma or a brace announces. */
  private static final int VALUE_BYTES = 120;

  /** A status, and a body that is empty if there was none. */
  public record Answer(int status, Fields json) {}

  public Answer get(String path, int timeoutMs, CallMemory memory) throws IOException {
    return read(open(path, timeoutMs), memory);
  }

  /**
   * Sends a request at most once.
   *
   * @throws ConnectException if the request was not sent
   */
  public Answer post(String path, String authorization, Object body, CallMemory memory)
      throws IOException {
    byte[] bytes = Json.line(body).getBytes(UTF_8);
    HttpURLConnection http = open(path, Limits.REQUEST_MS);
    http.setRequestProperty("Authorization", authorization);
    http.setDoOutput(true);
    // In any other mode, the JDK repeats a POST whose answer is lost.
    http.setFixedLengthStreamingMode(bytes.length);
    try {
      http.connect();
    } catch (IOException e) {
      throw new ConnectException(url + ": " + e.getMessage());
    }
    try (OutputStream out = http.getOutputStream()) {
      out.write(bytes);
    }
    return read(http, memory);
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

  private Answer read(HttpURLConnection http, CallMemory memory) throws IOException {
    int status = http.getResponseCode();
    try (InputStream in = status < 400 ? http.getInputStream() : http.getErrorStream()) {
      if (in == null) {
        return new Answer(status, Fields.NONE);
      }
      return new Answer(status, new Fields(Json.parseObject(text(in, memory))));
    } catch (IllegalArgumentException e) {
      throw new IOException(url + " answered " + status + " without JSON", e);
    }
  }

  private String text(InputStream in, CallMemory memory) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    byte[] chunk = new byte[CHUNK_BYTES];
    for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
      if (body.size() + length >= MOST_BYTES) {
        throw new IOException("the answer of " + url + " exceeds " + MOST_BYTES + " bytes");
      }
      long values =
          IntStream.range(0, length).filter(i -> chunk[i] == ',' || chunk[i] == '{').count();
      memory.reserve((long) COPIES * length + VALUE_BYTES * values);
      body.write(chunk, 0, length);
    }
    return body.toString(UTF_8);
  }
}
