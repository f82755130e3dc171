package conclave.etcd.auth;

import conclave.keyspace.BcryptSecret;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;
import org.springframework.security.crypto.bcrypt.BCrypt;

/** Hashes of passwords, and the key that signs tokens. */
final class Credentials {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int ITERATIONS = 100_000;
  private static final int SALT_BYTES = 16;
  private static final int HASH_BYTES = 32;

  /** Each step doubles the time of a login, which any client can cause. etcd uses 10. */
  static final int MAX_BCRYPT_COST = 14;

  /** The least that a FIPS module accepts for PBKDF2. */
  static final int FIPS_PASSWORD_BYTES = 14;

  private static final int FIPS_ITERATIONS = 1_000;

  /** bcrypt ignores the rest of a password. */
  private static final int BCRYPT_PASSWORD_BYTES = 72;

  /**
   * No password has this hash. It is compared for unknown users, so that the time doesn't show
   * which users exist.
   */
  static final byte[] NO_PASSWORD =
      ByteBuffer.allocate(Integer.BYTES + SALT_BYTES + HASH_BYTES).putInt(ITERATIONS).array();

  private Credentials() {}

  /** A random key for signatures. */
  static byte[] newSecret() {
    return random(HASH_BYTES);
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  // --- passwords; takes some 50 ms, so not for event loops

  /** Whether the JVM's provider refuses to hash so short a password, as FIPS modules do. */
  static boolean isTooShort(String password) {
    if (password.isEmpty()
        || password.getBytes(StandardCharsets.UTF_8).length >= FIPS_PASSWORD_BYTES) {
      return false;
    }
    try {
      hash(password, FIPS_ITERATIONS, new byte[SALT_BYTES]);
      return false;
    } catch (IllegalStateException | AssertionError refused) {
      // Bouncy Castle's error for an unapproved operation is an AssertionError.
      return true;
    }
  }

  /** Returns the number of iterations, the salt, and the hash. */
  static byte[] hash(String password) {
    return hash(password, ITERATIONS, random(SALT_BYTES));
  }

  private static byte[] hash(String password, int iterations, byte[] salt) {
    try {
      PBEKeySpec spec =
          new PBEKeySpec(password.toCharArray(), salt, iterations, HASH_BYTES * Byte.SIZE);
      byte[] hash =
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(spec).getEncoded();
      return ByteBuffer.allocate(Integer.BYTES + salt.length + hash.length)
          .putInt(iterations)
          .put(salt)
          .put(hash)
          .array();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM can't hash passwords", e);
    }
  }

  /**
   * Returns the stored form of {@code hashedPassword}, which is a bcrypt hash in base64. Returns
   * null if it is anything else, or its cost is too high.
   */
  static byte @Nullable [] fromHashedPassword(String base64) {
    try {
      String hash = new String(Base64.getDecoder().decode(base64), StandardCharsets.US_ASCII);
      int cost = BcryptSecret.cost(hash);
      return cost > 0 && cost <= MAX_BCRYPT_COST ? BcryptSecret.of(hash) : null;
    } catch (IllegalArgumentException notBase64) {
      return null;
    }
  }

  /** Whether a password logs in. An empty one never does, although a user may have its hash. */
  static boolean matches(String password, byte[] hash) {
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    String bcrypt = BcryptSecret.hashIn(hash);
    if (bcrypt != null) {
      byte[] used = Arrays.copyOf(bytes, Math.min(bytes.length, BCRYPT_PASSWORD_BYTES));
      return !isEmpty(used) && BCrypt.checkpw(used, bcrypt);
    }
    return !isEmpty(bytes) && !isTooShort(password) && matchesPbkdf2(password, hash);
  }

  /** Both algorithms give zero bytes the hash of the empty password. */
  private static boolean isEmpty(byte[] password) {
    return Arrays.equals(password, new byte[password.length]);
  }

  private static boolean matchesPbkdf2(String password, byte[] hash) {
    int iterations = ByteBuffer.wrap(hash).getInt();
    byte[] salt = Arrays.copyOfRange(hash, Integer.BYTES, Integer.BYTES + SALT_BYTES);
    return MessageDigest.isEqual(hash, hash(password, iterations, salt));
  }
}
