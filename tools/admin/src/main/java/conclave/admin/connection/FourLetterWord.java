package conclave.admin.connection;

import conclave.client.TlsOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Sends four-letter words, which servers answer without a session. */
public final class FourLetterWord {
  private static final int MOST_BYTES = 1 << 20;

  private FourLetterWord() {}

  /**
   * Sends a word and returns the response; empty if the server closes the connection without one.
   */
  public static String ask(String host, int port, String word, int timeoutMs) throws IOException {
    return ask(host, port, null, word, timeoutMs);
  }

  /** Sends a word to the server's TLS port, or to its plain port if {@code tls} is null. */
  public static String ask(
      String host, int port, @Nullable TlsOptions tls, String word, int timeoutMs)
      throws IOException {
    try (Socket plain = new Socket()) {
      InetSocketAddress to = new InetSocketAddress(host, port);
      if (to.isUnresolved()) {
        throw new UnknownHostException(host);
      }
      plain.connect(to, timeoutMs);
      plain.setSoTimeout(timeoutMs);
      Socket socket = tls == null ? plain : encrypted(plain, host, port, tls);
      return exchange(socket, word);
    }
  }

  private static String exchange(Socket socket, String word) throws IOException {
    try {
      socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
      socket.getOutputStream().flush();
      return new String(socket.getInputStream().readNBytes(MOST_BYTES), StandardCharsets.UTF_8);
    } catch (SocketException reset) {
      // A server that closes the connection with the word unread causes a reset.
      return "";
    }
  }

  private static Socket encrypted(Socket plain, String host, int port, TlsOptions tls)
      throws IOException {
    SSLSocket socket =
        (SSLSocket) tls.context().getSocketFactory().createSocket(plain, host, port, true);
    if (tls.verifyHostname()) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
    }
    return socket;
  }

  /** Parses the {@code name: value} lines of a response such as that to {@code srvr}. */
  public static Map<String, String> lines(String answer) {
    Map<String, String> lines = new HashMap<>();
    for (String line : answer.lines().toList()) {
      int colon = line.indexOf(": ");
      if (colon > 0) {
        lines.put(line.substring(0, colon), line.substring(colon + 2).strip());
      }
    }
    return lines;
  }
}
