package conclave.server.config;

/**
 * The part of a client's certificate that names it: {@code X509AuthenticationProvider.identity}.
 */
public enum CertificateIdentity {
  SUBJECT,
  CN,
  DNS,
  URI
}
