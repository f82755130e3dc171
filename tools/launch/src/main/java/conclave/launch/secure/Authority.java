package conclave.launch.secure;

import conclave.server.auth.CertificateMarks;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/** Signs certificates. This is the only class that uses Bouncy Castle. */
record Authority(PrivateKey key, X509Certificate certificate) {
  private static final Duration LIFETIME = Duration.ofDays(20 * 365);

  /** A host whose clock is behind must accept a new certificate. */
  private static final Duration BACKDATING = Duration.ofHours(1);

  private static final int KEY_BITS = 256;
  private static final SecureRandom RANDOM = new SecureRandom();

  /** A key with its certificate, as the texts of PEM files. */
  record Signed(String key, String certificate) {
    String both() {
      return key + certificate;
    }
  }

  /**
   * Returns the key and the certificate of a new authority.
   *
   * @param label distinguishes it from every other authority
   */
  static Signed create(Issued.Kind kind, String label, Instant now) throws IOException {
    String name = "Conclave " + signsFor(kind) + " " + label;
    try {
      KeyPair pair = newPair();
      X500Name subject = subject(name, false);
      X509v3CertificateBuilder builder =
          builder(subject, subject, 0, pair.getPublic(), now, now.plus(LIFETIME))
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
              .addExtension(
                  Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      return sign(builder, pair.getPrivate(), pair);
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IOException("this JVM can't create certificates: " + e.getMessage(), e);
    }
  }

  /** Returns the word for the authority that signs this kind of certificate. */
  static String signsFor(Issued.Kind kind) {
    return kind == Issued.Kind.CLIENT ? "clients" : "members";
  }

  /** Whether the certificate's issuer has a name from {@link #create}. */
  static boolean isFromConclave(X509Certificate certificate) {
    return certificate
        .getIssuerX500Principal()
        .getName()
        .matches("CN=Conclave (members|clients) .*");
  }

  /** Returns the certificate in the text of {@link Signed#both}; empty for another text. */
  static Optional<X509Certificate> certificateIn(String pem) {
    try {
      return Optional.of(parse(pem).certificate());
    } catch (IOException otherText) {
      return Optional.empty();
    }
  }

  X500Principal name() {
    return certificate.getSubjectX500Principal();
  }

  boolean isIssuerOf(X509Certificate other) {
    return name().equals(other.getIssuerX500Principal());
  }

  static Authority read(Path file) throws IOException {
    String text = Files.readString(file);
    try {
      return parse(text);
    } catch (IOException e) {
      throw new IOException(file + " is damaged: " + e.getMessage(), e);
    }
  }

  /** Reads the text of {@link Signed#both}, or the same with a key in SEC 1, as Helm writes it. */
  private static Authority parse(String pem) throws IOException {
    try (PEMParser parser = new PEMParser(new StringReader(pem))) {
      Object first = parser.readObject();
      if ((first instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : first)
              instanceof PrivateKeyInfo key
          && parser.readObject() instanceof X509CertificateHolder certificate) {
        return new Authority(
            new JcaPEMKeyConverter()
                .setAlgorithmMapping(key.getPrivateKeyAlgorithm().getAlgorithm(), "EC")
                .getPrivateKey(key),
            new JcaX509CertificateConverter().getCertificate(certificate));
      }
      throw new IOException("it doesn't have a key followed by its certificate");
    } catch (GeneralSecurityException | IllegalStateException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Returns the authority's own certificate as the text of a PEM file. */
  String trusted() throws IOException {
    try {
      return pem("CERTIFICATE", certificate.getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Issues a certificate with a new key. It expires with the authority at the latest.
   *
   * @param wanted has the marks for the servers; see {@link CertificateMarks}
   * @param hosts the names and addresses under which it may serve; none for a client
   */
  Signed issue(String name, Issued wanted, List<String> hosts, Instant now, Duration lifetime)
      throws IOException {
    try {
      KeyPair pair = newPair();
      Instant end =
          Collections.min(List.of(now.plus(lifetime), certificate.getNotAfter().toInstant()));
      X500Name issuer = X500Name.getInstance(name().getEncoded());
      KeyPurposeId[] purposes =
          hosts.isEmpty()
              ? new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth}
              : new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
      X509v3CertificateBuilder builder =
          builder(
                  issuer,
                  subject(name, wanted.isOnlyForMetrics()),
                  wanted.generation(),
                  pair.getPublic(),
                  now,
                  end)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
              .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
              .addExtension(
                  Extension.authorityKeyIdentifier,
                  false,
                  new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(certificate));
      if (!hosts.isEmpty()) {
        builder.addExtension(
            Extension.subjectAlternativeName,
            false,
            new GeneralNames(hosts.stream().map(Authority::host).toArray(GeneralName[]::new)));
      }
      return sign(builder, key, pair);
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IOException("the certificate can't be signed: " + e.getMessage(), e);
    }
  }

  private static GeneralName host(String host) {
    return new GeneralName(
        IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }

  private static X500Name subject(String name, boolean isOnlyForMetrics) {
    X500NameBuilder subject = new X500NameBuilder(BCStyle.INSTANCE);
    if (isOnlyForMetrics) {
      subject.addRDN(BCStyle.OU, CertificateMarks.METRICS_UNIT);
    }
    return subject.addRDN(BCStyle.CN, CertificateMarks.commonName(name)).build();
  }

  private static KeyPair newPair() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
    return generator.generateKeyPair();
  }

  private static X509v3CertificateBuilder builder(
      X500Name issuer, X500Name subject, int generation, PublicKey key, Instant now, Instant end)
      throws GeneralSecurityException, IOException {
    return new JcaX509v3CertificateBuilder(
            issuer,
            CertificateMarks.serialNumber(
                generation, new BigInteger(CertificateMarks.RANDOM_BITS, RANDOM)),
            Date.from(now.minus(BACKDATING)),
            Date.from(end),
            subject,
            key)
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
  }

  private static Signed sign(X509v3CertificateBuilder builder, PrivateKey signer, KeyPair own)
      throws IOException, OperatorCreationException {
    X509CertificateHolder signed =
        builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer));
    return new Signed(
        pem("PRIVATE KEY", withPublicHalf(own)), pem("CERTIFICATE", signed.getEncoded()));
  }

  /** Returns the key in PKCS #8. The JDK omits the public key there, which ring requires. */
  private static byte[] withPublicHalf(KeyPair pair) throws IOException {
    SubjectPublicKeyInfo half = SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded());
    BigInteger secret =
        ECPrivateKey.getInstance(
                PrivateKeyInfo.getInstance(pair.getPrivate().getEncoded()).parsePrivateKey())
            .getKey();
    return new PrivateKeyInfo(
            half.getAlgorithm(), new ECPrivateKey(KEY_BITS, secret, half.getPublicKeyData(), null))
        .getEncoded();
  }

  private static String pem(String type, byte[] content) throws IOException {
    StringWriter text = new StringWriter();
    try (PemWriter writer = new PemWriter(text)) {
      writer.writeObject(new PemObject(type, content));
    }
    return text.toString();
  }
}
