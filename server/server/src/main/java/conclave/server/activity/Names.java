package conclave.server.activity;

import conclave.keyspace.KeyEscapes;
import conclave.protocol.status.Prefixes;
import conclave.protocol.tenant.TenantSpec;
import java.util.Arrays;

/** Bounds and escapes the paths, keys and user names that clients choose. */
public final class Names {
  static final int MAX_LENGTH = 200;

  /** Stands for the omitted end of a name. */
  public static final String MORE = Prefixes.MORE;

  private Names() {}

  public static String shortened(String name) {
    if (name.length() <= MAX_LENGTH) {
      return name;
    }
    int end = Character.isLowSurrogate(name.charAt(MAX_LENGTH)) ? MAX_LENGTH - 1 : MAX_LENGTH;
    return name.substring(0, end) + MORE;
  }

  /** Returns the first {@code length} bytes of a key as text. */
  static String ofKey(byte[] key, int length) {
    String text = KeyEscapes.escape(Arrays.copyOf(key, Math.min(length, MAX_LENGTH)));
    return shortened(length > MAX_LENGTH ? text + MORE : text);
  }

  public static String ofKey(byte[] key) {
    return ofKey(key, key.length);
  }

  /**
   * A quota for a user of {@code digest} is named by the hash of its password, which stays secret.
   */
  public static String ofTenant(String name) {
    return shortened(TenantSpec.withoutHash(name));
  }

  /** Replaces control characters, so that a name can't forge a log line. */
  public static String printable(String name) {
    return name.replaceAll("\\p{Cc}", "?");
  }
}
