package conclave.etcd.auth;

import java.security.Principal;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * What a call presents to prove its user. As in etcd, a token takes precedence over a certificate.
 *
 * @param token empty for none; a prefix {@code Bearer} is removed
 * @param commonName of the client's verified certificate; empty for none
 */
public record ClientIdentity(String token, String commonName) {
  private static final String BEARER = "Bearer ";

  public ClientIdentity {
    if (token.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      token = token.substring(BEARER.length());
    }
  }

  /** Returns the common name of the client's certificate, or an empty text. */
  public static String commonName(SSLSession session) {
    try {
      return commonName(session.getPeerPrincipal());
    } catch (SSLPeerUnverifiedException noCertificate) {
      return "";
    }
  }

  /** Of several common names, the most specific one counts, as in etcd. */
  public static String commonName(Principal subject) {
    try {
      String name = "";
      for (Rdn part : new LdapName(subject.getName()).getRdns()) {
        Attribute attribute = part.toAttributes().get("CN");
        if (attribute != null) {
          name = attribute.get() instanceof String text ? text : "";
        }
      }
      return name;
    } catch (NamingException malformed) {
      return "";
    }
  }
}
