package conclave.protocol.security;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Compares a host name with the names in a certificate, also where the JDK refuses to. */
public final class HostNames {
  private static final int DNS = 2;

  private HostNames() {}

  /** Whether the JDK refuses this host whatever the certificate says. Use {@link #verify} then. */
  public static boolean isRefusedByJdk(String host) {
    return host.contains("_") && !host.contains(":");
  }

  /**
   * Checks that the server's certificate is for this host name. Call it after every handshake and
   * before sending anything. As in the JDK, the common name counts only without a DNS name.
   */
  public static void verify(String host, SSLSession session) throws SSLPeerUnverifiedException {
    List<String> names = namesIn((X509Certificate) session.getPeerCertificates()[0]);
    if (!covers(names, host)) {
      throw new SSLPeerUnverifiedException(
          "the server's certificate is for " + names + ", not for " + host);
    }
  }

  /** Whether a name matches the host. As in Go, an asterisk is the whole first label. */
  public static boolean covers(List<String> names, String host) {
    String exact = withoutRoot(host);
    List<String> forms = List.of(exact, exact.replaceFirst("^[^.]+\\.", "*."));
    return names.stream().map(HostNames::withoutRoot).anyMatch(forms::contains);
  }

  /** Returns the name in lower case, without the final dot of a fully qualified name. */
  public static String withoutRoot(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
  }

  private static List<String> namesIn(X509Certificate certificate) {
    try {
      Collection<List<?>> all = certificate.getSubjectAlternativeNames();
      List<String> names =
          all == null
              ? List.of()
              : all.stream()
                  .filter(name -> name.get(0).equals(DNS))
                  .map(name -> String.valueOf(name.get(1)))
                  .toList();
      return names.isEmpty()
          ? List.of(Subjects.commonName(certificate.getSubjectX500Principal()))
          : names;
    } catch (CertificateParsingException unreadable) {
      return List.of();
    }
  }
}
