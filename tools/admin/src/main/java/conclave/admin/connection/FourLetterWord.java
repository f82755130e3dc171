package conclave.admin.connection;

import conclave.client.TlsOptions;
import conclave.protocol.HostPort;
import conclave.protocol.security.HostNames;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Sends four-letter words, which servers answer without a session. */
public final class FourLetterWord {
  private static final int MOST_BYTES = 1 << 20;
  private static final int REFUSAL_WAIT_MS = 200;
  private static final int TLS_ALERT = 21;
  private static final String NEEDS_CERTIFICATE =
      "the port requires a valid client certificate; use --cert or --profile";
  private static final Pattern CERTIFICATE_ALERT =
      Pattern.compile("alert: (certificate_required|bad_certificate)");

  private FourLetterWord() {}

  /**
   * Sends a word and returns the response; empty if the server closes the connection without one.
   * Uses the plain port if {@code tls} is null.
   */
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

  /** Returns the certificate that a TLS port presents. */
  static X509Certificate certificateOf(HostPort server, TlsOptions tls, int timeoutMs)
      throws IOException {
    try (Socket plain = new Socket()) {
      plain.connect(new InetSocketAddress(server.host(), server.port()), timeoutMs);
      plain.setSoTimeout(timeoutMs);
      SSLSocket socket = encrypted(plain, server.host(), server.port(), tls);
      exchange(socket, "srvr");
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }
  }

  private static String exchange(Socket socket, String word) throws IOException {
    try {
      socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
      socket.getOutputStream().flush();
      return new String(socket.getInputStream().readNBytes(MOST_BYTES), StandardCharsets.UTF_8);
    } catch (SocketException reset) {
      // With TLS 1.3, a server refuses a client after the client's part of the handshake.
      if (socket instanceof SSLSocket tls && isWithoutCertificate(tls.getSession())) {
        throw new SSLException(NEEDS_CERTIFICATE);
      }
      // A server that closes the connection with the word unread causes a reset.
      return "";
    } catch (SSLHandshakeException refused) {
      throw CERTIFICATE_ALERT.matcher(String.valueOf(refused.getMessage())).find()
          ? new SSLException(refused.getMessage() + "; " + NEEDS_CERTIFICATE, refused)
          : refused;
    } catch (SocketTimeoutException silent) {
      if (!(socket instanceof SSLSocket) && refusesFifthByte(socket)) {
        throw new SSLException("the port expects TLS; use --cacert or --profile", silent);
      }
      throw silent;
    }
  }

  private static boolean isWithoutCertificate(SSLSession session) {
    return session.getProtocol().equals("TLSv1.3") && session.getLocalCertificates() == null;
  }

  /** A port with TLS waits for the five bytes of a record's header, and then disconnects. */
  private static boolean refusesFifthByte(Socket socket) {
    try {
      socket.setSoTimeout(Math.min(socket.getSoTimeout(), REFUSAL_WAIT_MS));
      socket.getOutputStream().write('\n');
      int first = socket.getInputStream().read();
      return first < 0 || first == TLS_ALERT;
    } catch (IOException silentOrReset) {
      return false;
    }
  }

  private static SSLSocket encrypted(Socket plain, String host, int port, TlsOptions tls)
      throws IOException {
    SSLSocket socket =
        (SSLSocket) tls.context().getSocketFactory().createSocket(plain, host, port, true);
    if (tls.verifyHostname() && HostNames.isRefusedByJdk(host)) {
      socket.startHandshake();
      HostNames.verify(host, socket.getSession());
    } else if (tls.verifyHostname()) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
    }
    return socket;
  }
}
