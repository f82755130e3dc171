package conclave.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.backup.store.ProxyRules.Route;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.Scanner;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.SdkHttpRequest;

/**
 * Fetches the error with which a store refuses an upload before its body. Both HTTP clients of the
 * JDK discard that text, so this class sends the upload's headers again, and never the body.
 */
final class EarlyRefusal {
  private static final int LIMIT_MS = (int) Timeouts.CONNECT.toMillis();
  private static final int LONGEST_ANSWER = 16_384;

  private EarlyRefusal() {}

  /** Returns null for other requests, and if the store gives no reason. */
  static @Nullable AbortableInputStream read(
      SdkHttpRequest request, Route route, StoreNetwork network) {
    if (request.firstMatchingHeader("Expect").isEmpty()) {
      return null;
    }
    boolean isSecure = request.protocol().equals("https");
    boolean isProxied = route.proxy().type() == Proxy.Type.HTTP;
    boolean isForwarded = isProxied && !isSecure;
    InetSocketAddress server =
        isForwarded
            ? (InetSocketAddress) route.proxy().address()
            : InetSocketAddress.createUnresolved(request.host(), request.port());
    String url = request.getUri().toString();
    StringBuilder head = new StringBuilder("Connection: close\r\n");
    request.forEachHeader(
        (name, values) -> head.append(name + ": " + String.join(",", values) + "\r\n"));
    try (Socket plain =
        isProxied && isSecure
            ? network.tunnels(route).createSocket()
            : new Socket(isProxied ? Proxy.NO_PROXY : route.proxy())) {
      plain.setSoTimeout(LIMIT_MS);
      plain.connect(new InetSocketAddress(server.getHostString(), server.getPort()), LIMIT_MS);
      Scanner answer =
          isForwarded
              ? send(plain, "PUT " + url, head + route.loginHeader())
              : send(
                  isSecure ? secured(plain, request, network.tls()) : plain,
                  "PUT " + url.replaceFirst(".*?//[^/]*", ""),
                  head.toString());
      String error =
          answer.findWithinHorizon("(?s)\\AHTTP/\\S+ 100|<Error>.*?</Error>", LONGEST_ANSWER);
      return error == null || error.startsWith("HTTP")
          ? null
          : AbortableInputStream.create(new ByteArrayInputStream(error.getBytes(UTF_8)));
    } catch (IOException e) {
      return null;
    }
  }

  private static Scanner send(Socket socket, String line, String headers) throws IOException {
    socket.getOutputStream().write((line + " HTTP/1.1\r\n" + headers + "\r\n").getBytes(UTF_8));
    return new Scanner(socket.getInputStream(), UTF_8);
  }

  private static Socket secured(Socket plain, SdkHttpRequest request, SSLContext tls)
      throws IOException {
    var socket =
        (SSLSocket)
            tls.getSocketFactory().createSocket(plain, request.host(), request.port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    return socket;
  }
}
