package conclave.server.auth;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks private keys and their certificates at startup. The JVM's TLS silently ignores an unusable
 * pair, and then every handshake fails with a misleading error.
 */
final class KeyPairs {

  private KeyPairs() {}

  /**
   * Checks all keys of a store. An unusable one beside usable ones causes only a warning.
   *
   * @throws GeneralSecurityException if no key is usable; the message says why
   */
  static void check(KeyStore store, char[] password, Consumer<String> warnings)
      throws GeneralSecurityException {
    boolean usable = false;
    String problem = "it contains no private key with a certificate";
    for (String alias : Collections.list(store.aliases())) {
      if (store.isKeyEntry(alias)) {
        String found = problemOf(store, alias, password, warnings);
        if (found == null) {
          usable = true;
        } else {
          problem = found;
          warnings.accept(found);
        }
      }
    }
    if (!usable) {
      throw new GeneralSecurityException(problem);
    }
  }

  private static @Nullable String problemOf(
      KeyStore store, String alias, char[] password, Consumer<String> warnings)
      throws GeneralSecurityException {
    try {
      Certificate[] chain = store.getCertificateChain(alias);
      if (!(store.getKey(alias, password) instanceof PrivateKey key) || chain == null) {
        return "its key " + alias + " has no certificate";
      }
      X509Certificate certificate = (X509Certificate) chain[0];
      warnUnlessValid(certificate, warnings);
      return match(key, certificate.getPublicKey())
          ? null
          : "its key " + alias + " doesn't match its certificate";
    } catch (UnrecoverableKeyException e) {
      return "its key " + alias + " and the store have different passwords; they must be the same";
    }
  }

  private static void warnUnlessValid(X509Certificate certificate, Consumer<String> warnings) {
    Date now = new Date();
    if (now.after(certificate.getNotAfter()) || now.before(certificate.getNotBefore())) {
      warnings.accept(
          "the certificate of %s is valid from %s to %s; clients and other servers will refuse it"
              .formatted(
                  certificate.getSubjectX500Principal().getName(),
                  certificate.getNotBefore().toInstant(),
                  certificate.getNotAfter().toInstant()));
    }
  }

  /**
   * Builds a key's certificate chain, in which each certificate is followed by its issuer's.
   *
   * @param certificates in any order
   * @throws GeneralSecurityException if none matches the key
   */
  static List<X509Certificate> chain(PrivateKey key, List<X509Certificate> certificates)
      throws GeneralSecurityException {
    List<X509Certificate> left = new ArrayList<>(certificates);
    List<X509Certificate> chain = new ArrayList<>();
    X509Certificate next = null;
    for (X509Certificate certificate : certificates) {
      if (next == null && match(key, certificate.getPublicKey())) {
        next = certificate;
      }
    }
    if (next == null) {
      throw new GeneralSecurityException("its private key matches none of its certificates");
    }
    while (next != null) {
      chain.add(next);
      left.remove(next);
      next = issuer(next, left);
    }
    return chain;
  }

  private static @Nullable X509Certificate issuer(X509Certificate of, List<X509Certificate> among) {
    return among.stream()
        .filter(one -> one.getSubjectX500Principal().equals(of.getIssuerX500Principal()))
        .findFirst()
        .orElse(null);
  }

  /** Whether the public key verifies a signature of the private key. */
  private static boolean match(PrivateKey key, PublicKey publicKey)
      throws GeneralSecurityException {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          case "DSA" -> "SHA256withDSA";
          case "EdDSA", "Ed25519", "Ed448" -> "EdDSA";
          default -> null;
        };
    if (algorithm == null) {
      return true;
    }
    if (!key.getAlgorithm().equals(publicKey.getAlgorithm())) {
      return false;
    }
    byte[] text = "conclave".getBytes(StandardCharsets.US_ASCII);
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    signature.update(text);
    byte[] signed = signature.sign();
    signature.initVerify(publicKey);
    signature.update(text);
    return signature.verify(signed);
  }
}
