package conclave.admin.subtree;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The source of the passwords for writers without a login. A private file stores it, so that the
 * repetition of a job has the identity that the job has left in {@linkplain WidenedAcls ACLs}.
 */
final class WriterSecret {
  static final String VARIABLE = "CONCLAVE_SECRET_FILE";

  private static final String ALGORITHM = "HmacSHA256";
  private static final int BYTES = 32;

  /** Holds the secret, which only its first use reads. */
  private static final class Holder {
    static final WriterSecret SECRET = new WriterSecret();
  }

  private byte[] key = new byte[BYTES];
  private boolean isStored;

  private WriterSecret() {
    new SecureRandom().nextBytes(key);
    try {
      Path file = file();
      if (!Files.exists(file)) {
        store(file);
      }
      byte[] stored = Files.readAllBytes(file);
      isStored = stored.length >= BYTES;
      key = isStored ? stored : key;
    } catch (IOException | InvalidPathException | UnsupportedOperationException e) {
      // A job that isn't interrupted needs no file.
      isStored = false;
    }
  }

  static WriterSecret get() {
    return Holder.SECRET;
  }

  private static Path file() {
    String named = System.getenv(VARIABLE);
    return named == null || named.isBlank()
        ? Path.of(System.getProperty("user.home"), ".conclave_secret")
        : Path.of(named).toAbsolutePath();
  }

  /** Only its owner can read a temporary file. A link never replaces another process's secret. */
  private void store(Path file) throws IOException {
    Path draft = Files.createTempFile(file.getParent(), ".conclave", ".tmp");
    try {
      Files.writeString(draft, HexFormat.of().formatHex(key) + "\n");
      Files.createLink(file, draft);
    } catch (FileAlreadyExistsException e) {
      // The caller reads the other process's secret.
    } finally {
      Files.delete(draft);
    }
  }

  /** Whether another process of this user gets the same passwords. */
  boolean isStored() {
    return isStored;
  }

  /** Returns a password that reveals nothing about those of other jobs. */
  String password(String job) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(key, ALGORITHM));
      return HexFormat.of().formatHex(mac.doFinal(job.getBytes(UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has " + ALGORITHM, e);
    }
  }
}
