package conclave.server.auth;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Accepts the clients' authorities, and the members' authorities only for a member. */
final class ClientsAndMembers extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager clients;
  private final X509ExtendedTrustManager members;
  private final Predicate<X509Certificate> isMember;

  ClientsAndMembers(
      X509ExtendedTrustManager clients,
      X509ExtendedTrustManager members,
      Predicate<X509Certificate> isMember) {
    this.clients = clients;
    this.members = members;
    this.isMember = isMember;
  }

  private interface Check {
    void by(X509ExtendedTrustManager trust) throws CertificateException;
  }

  private void checkClient(X509Certificate[] chain, Check check) throws CertificateException {
    try {
      check.by(clients);
    } catch (CertificateException refusal) {
      if (!isMember.test(chain[0])) {
        throw refusal;
      }
      check.by(members);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkClient(chain, trust -> trust.checkClientTrusted(chain, type, engine));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkClient(chain, trust -> trust.checkClientTrusted(chain, type, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    checkClient(chain, trust -> trust.checkClientTrusted(chain, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkServerTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("this trust manager is only for a listening port");
  }

  /** Clients present only a certificate of an authority in this list. */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return Stream.of(clients, members)
        .flatMap(trust -> Stream.of(trust.getAcceptedIssuers()))
        .distinct()
        .toArray(X509Certificate[]::new);
  }
}
