package conclave.server.auth;

import java.math.BigInteger;
import java.security.cert.X509Certificate;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/** What {@code conclave cert} writes into a certificate for the servers. */
public final class CertificateMarks {
  /** The organisational unit of a certificate that may only read {@code /metrics}. */
  public static final String METRICS_UNIT = "conclave-metrics";

  public static final int MAX_GENERATION = 0xffff;

  /** Every version has filled these bits of the serial number at random. */
  private static final int RANDOM_BITS = 128;

  private CertificateMarks() {}

  /**
   * Returns the serial number for a certificate.
   *
   * @param generation how often a lost key of its name has been replaced
   * @param random 128 bits
   */
  public static BigInteger serialNumber(int generation, BigInteger random) {
    return BigInteger.valueOf(generation).shiftLeft(RANDOM_BITS).or(random);
  }

  /** Returns the generation in the serial number; 0 for a number of another form. */
  public static int generation(X509Certificate certificate) {
    BigInteger high = certificate.getSerialNumber().shiftRight(RANDOM_BITS);
    return high.signum() > 0 && high.compareTo(BigInteger.valueOf(MAX_GENERATION)) <= 0
        ? high.intValue()
        : 0;
  }

  public static boolean isOnlyForMetrics(X509Certificate certificate) {
    try {
      return new LdapName(certificate.getSubjectX500Principal().getName())
          .getRdns().stream()
              .anyMatch(
                  part -> part.getType().equals("OU") && METRICS_UNIT.equals(part.getValue()));
    } catch (InvalidNameException e) {
      return false;
    }
  }
}
