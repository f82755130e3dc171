package conclave.harness;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * A certificate authority in memory. Unlike keytool, it takes milliseconds, so a certificate can
 * expire within seconds. Every certificate is valid for 127.0.0.1.
 */
public final class Issuer {
  public static final Instant FAR_FUTURE = Instant.parse("2049-01-01T00:00:00Z");

  // The tags of DER, and those of RFC 5280.
  private static final int INTEGER = 0x02;
  private static final int BITS = 0x03;
  private static final int OCTETS = 0x04;
  private static final int UTC_TIME = 0x17;
  private static final int SEQUENCE = 0x30;
  private static final int DNS_NAME = 0x82;
  private static final int IP_ADDRESS = 0x87;
  private static final int URI_NAME = 0x86;
  private static final int EXTENSIONS = 0xa3;

  private static final byte[] VERSION_3 = hex("a003020102");
  private static final byte[] ECDSA_WITH_SHA256 = hex("300a06082a8648ce3d040302");
  private static final byte[] IS_AUTHORITY = hex("300f0603551d130101ff040530030101ff");
  private static final byte[] CRITICAL_ALTERNATIVE_NAMES = hex("0603551d110101ff");
  private static final byte[] EXTENDED_KEY_USAGE = hex("0603551d25");
  private static final Map<String, String> USAGES =
      Map.of("serverAuth", "06082b06010505070301", "clientAuth", "06082b06010505070302");
  private static final byte[] LOOPBACK = hex("87047f000001");

  private final KeyPair keys;
  private final String name;
  private final String certificate;

  /** The intermediate certificates that follow an issued one. */
  private final String chain;

  private Issuer(String name, KeyPair keys, Instant begin, Instant expiry, @Nullable Issuer parent)
      throws GeneralSecurityException {
    this.name = name;
    this.keys = keys;
    certificate = (parent == null ? this : parent).sign(name, keys, begin, expiry, IS_AUTHORITY);
    chain = parent == null ? "" : certificate + parent.chain;
  }

  public static Issuer root(String subject, Instant expiry) throws GeneralSecurityException {
    return new Issuer(subject, newKeys(), Instant.EPOCH, expiry, null);
  }

  public Issuer intermediate(String subject, Instant expiry) throws GeneralSecurityException {
    return new Issuer(subject, newKeys(), Instant.EPOCH, expiry, this);
  }

  /** Signs the name and the key of an intermediate again, until the far future. */
  public Issuer reissue(Issuer intermediate, Instant begin) throws GeneralSecurityException {
    return new Issuer(intermediate.name, intermediate.keys, begin, FAR_FUTURE, this);
  }

  /** Writes the authority's own certificate as PEM. */
  public Path writeTrustStore(Path file) throws IOException {
    return Files.writeString(file, certificate);
  }

  /**
   * Writes a new key and its chain as PEM. The subject may be empty.
   *
   * @param extras URIs, {@code dns:NAME}, {@code ip:ADDRESS}, or the only extended key usage
   */
  public Path issue(Path file, String subject, Instant expiry, String... extras)
      throws IOException, GeneralSecurityException {
    return issue(file, subject, Instant.EPOCH, expiry, extras);
  }

  /** The same, for a certificate whose life matters. */
  public Path issue(Path file, String subject, Instant begin, Instant expiry, String... extras)
      throws IOException, GeneralSecurityException {
    ByteArrayOutputStream names = new ByteArrayOutputStream();
    byte[] usage = {};
    for (String extra : extras) {
      String value = extra.substring(extra.indexOf(':') + 1);
      if (USAGES.containsKey(extra)) {
        usage =
            der(SEQUENCE, EXTENDED_KEY_USAGE, der(OCTETS, der(SEQUENCE, hex(USAGES.get(extra)))));
      } else if (extra.startsWith("dns:")) {
        names.writeBytes(der(DNS_NAME, value.getBytes(US_ASCII)));
      } else if (extra.startsWith("ip:")) {
        names.writeBytes(der(IP_ADDRESS, InetAddress.getByName(value).getAddress()));
      } else {
        names.writeBytes(der(URI_NAME, extra.getBytes(US_ASCII)));
      }
    }
    byte[] alternatives =
        der(
            SEQUENCE,
            CRITICAL_ALTERNATIVE_NAMES,
            der(OCTETS, der(SEQUENCE, names.toByteArray(), LOOPBACK)));
    KeyPair owner = newKeys();
    String key = Certificates.pem("PRIVATE KEY", owner.getPrivate().getEncoded());
    return Files.writeString(
        file, sign(subject, owner, begin, expiry, alternatives, usage) + chain + key);
  }

  /** Returns the first certificate of a file that {@link #issue} has written. */
  public static X509Certificate read(Path file) throws IOException, GeneralSecurityException {
    try (InputStream in = Files.newInputStream(file)) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  private String sign(
      String subject, KeyPair owner, Instant begin, Instant expiry, byte[]... extensions)
      throws GeneralSecurityException {
    byte[] signed =
        der(
            SEQUENCE,
            VERSION_3,
            der(INTEGER, new BigInteger(63, ThreadLocalRandom.current()).toByteArray()),
            ECDSA_WITH_SHA256,
            new X500Principal(name).getEncoded(),
            der(SEQUENCE, time(begin), time(expiry)),
            new X500Principal(subject).getEncoded(),
            owner.getPublic().getEncoded(),
            der(EXTENSIONS, der(SEQUENCE, extensions)));
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(keys.getPrivate());
    signature.update(signed);
    return Certificates.pem(
        "CERTIFICATE",
        der(SEQUENCE, signed, ECDSA_WITH_SHA256, der(BITS, new byte[1], signature.sign())));
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    return generator.generateKeyPair();
  }

  private static byte[] time(Instant time) {
    String text =
        DateTimeFormatter.ofPattern("yyMMddHHmmssX", Locale.ROOT)
            .format(time.atOffset(ZoneOffset.UTC));
    return der(UTC_TIME, text.getBytes(US_ASCII));
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Stream.of(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    Stream.of(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
