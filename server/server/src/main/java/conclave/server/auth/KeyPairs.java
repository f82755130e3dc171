package conclave.server.auth;

import conclave.protocol.security.KeyChains;
import conclave.protocol.security.MemoryKeyStore;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Date;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks private keys and their certificates at startup. The JVM's TLS silently ignores an unusable
 * pair, and then every handshake fails with a misleading error.
 */
final class KeyPairs {

  private KeyPairs() {}

  /**
   * Returns the usable keys of a store, decrypted. An unusable one beside them causes only a
   * warning.
   *
   * @throws GeneralSecurityException if no key is usable; the message says why
   */
  static KeyStore usable(KeyStore store, char[] password, Consumer<String> warnings)
      throws IOException, GeneralSecurityException {
    KeyStore usable = MemoryKeyStore.create();
    String problem = "it contains no private key with a certificate";
    for (String alias : Collections.list(store.aliases())) {
      if (store.isKeyEntry(alias)) {
        String found = problemOf(store, alias, password, warnings);
        if (found == null) {
          usable.setKeyEntry(
              alias, store.getKey(alias, password), password, store.getCertificateChain(alias));
        } else {
          problem = found;
          warnings.accept(found);
        }
      }
    }
    if (usable.size() == 0) {
      throw new GeneralSecurityException(problem);
    }
    return usable;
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
      return KeyChains.matches(key, certificate.getPublicKey())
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
          "the certificate of %s %s: it is valid from %s to %s; clients and other servers will refuse it"
              .formatted(
                  certificate.getSubjectX500Principal().getName(),
                  now.after(certificate.getNotAfter()) ? "has expired" : "isn't valid yet",
                  certificate.getNotBefore().toInstant(),
                  certificate.getNotAfter().toInstant()));
    }
  }
}
