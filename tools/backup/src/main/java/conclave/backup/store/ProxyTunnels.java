package conclave.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.backup.store.ProxyRules.Route;
import conclave.protocol.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocketFactory;

/**
 * Makes TLS connections through a proxy. The JDK's own login at a proxy repeats a wrong password 19
 * times, and also gives the password to a server that asks for it inside the tunnel.
 */
final class ProxyTunnels extends SSLSocketFactory {
  /** A company's directory locks an account after a few failed logins. */
  private static final long PAUSE_AFTER_REFUSAL_NANOS = TimeUnit.MINUTES.toNanos(5);

  private static final int LONGEST_ANSWER = 16_384;

  private final Route route;
  private final SSLSocketFactory tls;
  private volatile long nextLoginNanos = System.nanoTime();

  ProxyTunnels(Route route, SSLSocketFactory tls) {
    this.route = route;
    this.tls = tls;
  }

  /** Returns a plain socket that connects through the proxy. The caller adds TLS to it. */
  @Override
  public Socket createSocket() {
    return new Socket(Proxy.NO_PROXY) {
      @Override
      public void connect(SocketAddress target, int timeoutMs) throws IOException {
        var proxy = (InetSocketAddress) route.proxy().address();
        try {
          refuseDuringPause();
          super.connect(new InetSocketAddress(proxy.getHostString(), proxy.getPort()), timeoutMs);
          setSoTimeout(timeoutMs);
          requestTunnel(this, (InetSocketAddress) target);
        } catch (IOException e) {
          close();
          throw e;
        }
      }
    };
  }

  private void requestTunnel(Socket socket, InetSocketAddress target) throws IOException {
    HostPort host = new HostPort(target.getHostString(), target.getPort());
    String request =
        "CONNECT %1$s HTTP/1.1\r\nHost: %1$s\r\n%2$s\r\n".formatted(host, route.loginHeader());
    socket.getOutputStream().write(request.getBytes(UTF_8));
    StringBuilder answer = new StringBuilder();
    // Without a buffer, because the following bytes belong to TLS.
    while (answer.indexOf("\n\n", answer.length() - 2) < 0) {
      int next = socket.getInputStream().read();
      if (next < 0 || answer.length() == LONGEST_ANSWER) {
        break;
      }
      answer.append(next == '\r' ? "" : (char) next);
    }
    String status = answer.toString().replaceFirst("(?s)\\AHTTP/\\S+ (\\d{3}).*|.*", "$1");
    // Tinyproxy answers a wrong password with 401.
    if (status.equals("407") || status.equals("401")) {
      nextLoginNanos = System.nanoTime() + PAUSE_AFTER_REFUSAL_NANOS;
      refuseDuringPause();
    }
    if (!status.startsWith("2")) {
      throw new IOException(("the proxy opens no tunnel to " + host + " " + status).strip());
    }
  }

  private void refuseDuringPause() throws IOException {
    if (System.nanoTime() - nextLoginNanos < 0) {
      throw new IOException("the proxy refuses the user or password");
    }
  }

  @Override
  public Socket createSocket(Socket plain, String host, int port, boolean closesPlain)
      throws IOException {
    return tls.createSocket(plain, host, port, closesPlain);
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return tls.getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return tls.getSupportedCipherSuites();
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    throw bypass();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    throw bypass();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    throw bypass();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    throw bypass();
  }

  private static IOException bypass() {
    return new IOException("a connected socket would bypass the proxy");
  }
}
