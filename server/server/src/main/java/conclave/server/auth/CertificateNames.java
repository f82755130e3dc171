package conclave.server.auth;

import static conclave.protocol.security.HostNames.withoutRoot;

import conclave.protocol.HostPort;
import conclave.protocol.security.HostNames;
import conclave.protocol.security.Subjects;
import conclave.server.config.AllowedName;
import conclave.server.config.CertificateIdentity;
import io.netty.util.NetUtil;
import java.net.URI;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The names and addresses in a certificate. */
final class CertificateNames {

  private static final int DNS = 2;
  private static final int URI = 6;
  private static final int ADDRESS = 7;

  private CertificateNames() {}

  static boolean hasAddress(X509Certificate certificate, byte[] address)
      throws CertificateParsingException {
    return containsAddress(names(certificate, ADDRESS), address);
  }

  private static boolean containsAddress(List<String> texts, byte[] address) {
    return texts.stream()
        .map(NetUtil::createByteArrayFromIpAddressString)
        .anyMatch(bytes -> Arrays.equals(bytes, address));
  }

  static boolean hasHost(X509Certificate certificate, String host)
      throws CertificateParsingException {
    return names(certificate, DNS).stream().anyMatch(name -> matches(name, host));
  }

  /** Returns the host names that can be looked up: those without an asterisk. */
  static List<String> hosts(X509Certificate certificate) throws CertificateParsingException {
    return names(certificate, DNS).stream().filter(name -> !name.contains("*")).toList();
  }

  /** Returns the certificate's only name of this kind; null if it has none, or several. */
  static @Nullable String only(X509Certificate certificate, CertificateIdentity kind) {
    List<String> found =
        switch (kind) {
          case SUBJECT, CN -> commonNames(certificate);
          case DNS -> alternatives(certificate, DNS);
          case URI -> alternatives(certificate, URI);
        };
    return found.size() == 1 ? found.get(0) : null;
  }

  /** Whether the certificate has one of the names. An empty list allows all. */
  static boolean isAllowed(X509Certificate certificate, List<AllowedName> names) {
    return names.isEmpty() || names.stream().anyMatch(name -> has(certificate, name));
  }

  private static boolean has(X509Certificate certificate, AllowedName allowed) {
    String name = allowed.name();
    return switch (allowed.kind()) {
      case CN -> Subjects.commonName(certificate.getSubjectX500Principal()).equals(name);
      case URI -> alternatives(certificate, URI).contains(name);
      case DNS ->
          alternatives(certificate, DNS).stream()
              .map(HostNames::withoutRoot)
              .anyMatch(withoutRoot(name)::equals);
      case HOST -> isValidFor(certificate, name);
    };
  }

  /** As in Go: the common name doesn't count, and an asterisk is the whole first label. */
  private static boolean isValidFor(X509Certificate certificate, String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(HostPort.unbracketed(host));
    if (address != null) {
      return containsAddress(alternatives(certificate, ADDRESS), address);
    }
    return HostNames.covers(alternatives(certificate, DNS), host);
  }

  private static List<String> alternatives(X509Certificate certificate, int type) {
    try {
      return certificate.getSubjectAlternativeNames() == null
          ? List.of()
          : names(certificate, type);
    } catch (CertificateParsingException unreadable) {
      return List.of();
    }
  }

  /** Names a certificate's holder for messages. Without a common name, many share a subject. */
  static String holder(X509Certificate certificate) {
    String subject = certificate.getSubjectX500Principal().getName();
    return commonNames(certificate).isEmpty()
        ? (subject + " for " + urisAndHosts(certificate)).strip()
        : subject;
  }

  /** Returns the entries of a list that would allow the certificate, for messages. */
  static List<AllowedName> asEntries(X509Certificate certificate) {
    List<AllowedName> all = new ArrayList<>();
    all.add(
        new AllowedName(
            AllowedName.Kind.CN, Subjects.commonName(certificate.getSubjectX500Principal())));
    alternatives(certificate, URI)
        .forEach(name -> all.add(new AllowedName(AllowedName.Kind.URI, name)));
    alternatives(certificate, DNS)
        .forEach(name -> all.add(new AllowedName(AllowedName.Kind.DNS, name)));
    return all.stream().filter(entry -> !entry.name().isEmpty()).toList();
  }

  /** Whether two certificates have the same subject and alternative names, as after a renewal. */
  static boolean areSame(X509Certificate first, X509Certificate second) {
    return first.getSubjectX500Principal().equals(second.getSubjectX500Principal())
        && Stream.of(DNS, URI, ADDRESS)
            .allMatch(type ->
                Set.copyOf(alternatives(first, type))
                    .equals(Set.copyOf(alternatives(second, type))));
  }

  /** All names in a certificate, for messages. */
  static String all(X509Certificate certificate) {
    return describe(certificate, DNS, ADDRESS);
  }

  /** The alternative names that can be an identity, for messages. */
  static String urisAndHosts(X509Certificate certificate) {
    return describe(certificate, URI, DNS);
  }

  private static String describe(X509Certificate certificate, int... types) {
    try {
      List<String> names = names(certificate, types);
      return names.isEmpty() ? "no host" : String.join(", ", names);
    } catch (CertificateParsingException e) {
      return "unreadable names";
    }
  }

  /** An asterisk matches any text without a dot, as in ZooKeeper. */
  static boolean matches(String pattern, String host) {
    String lowerPattern = withoutRoot(pattern);
    String lowerHost = withoutRoot(host);
    int star = lowerPattern.indexOf('*');
    if (star < 0) {
      return lowerPattern.equals(lowerHost);
    }
    String before = lowerPattern.substring(0, star);
    String after = lowerPattern.substring(star + 1);
    return lowerHost.length() >= before.length() + after.length()
        && lowerHost.startsWith(before)
        && lowerHost.endsWith(after)
        && !lowerHost.substring(before.length(), lowerHost.length() - after.length()).contains(".");
  }

  private static List<String> names(X509Certificate certificate, int... types)
      throws CertificateParsingException {
    Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
    if (alternatives == null) {
      // Old certificates have no alternative names, only a common name.
      return commonNames(certificate);
    }
    List<String> found = new ArrayList<>();
    for (int type : types) {
      for (List<?> name : alternatives) {
        if (name.get(0).equals(type) && name.get(1) instanceof String text) {
          found.add(text);
        }
      }
    }
    return found;
  }

  private static List<String> commonNames(X509Certificate certificate) {
    return Subjects.values(certificate.getSubjectX500Principal(), "CN");
  }
}
