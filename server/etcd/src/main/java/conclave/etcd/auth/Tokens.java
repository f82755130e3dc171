package conclave.etcd.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.keyspace.Auth;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Issues and checks tokens. Thread-safe.
 *
 * <p>A token is {@code USER.TIME.SIGNATURE}, so every member can check it without a write. As in
 * etcd, a member refuses it one TTL after its issue or its last use there. A new password ends it,
 * too. Members before 0.8.0 read only {@code USER.SIGNATURE}, which doesn't expire.
 */
public final class Tokens {
  /** Beyond this number, the token that was idle longest expires one TTL after its issue. */
  private static final int MAX_REMEMBERED = 20_000;

  private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

  private final long ttlMs;
  private final LongSupplier wallClockMs;
  private final BooleanSupplier allMembersReadTimes;

  private final Map<String, Long> lastUsesMs =
      new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
          return size() > MAX_REMEMBERED || !isRecent(eldest.getValue());
        }
      };

  public Tokens(long ttlMs, LongSupplier wallClockMs, BooleanSupplier allMembersReadTimes) {
    this.ttlMs = ttlMs;
    this.wallClockMs = wallClockMs;
    this.allMembersReadTimes = allMembersReadTimes;
  }

  String issue(Auth auth, String user) {
    return token(auth, user, allMembersReadTimes.getAsBoolean() ? wallClockMs.getAsLong() : null);
  }

  /**
   * Returns the user of a token and renews it, or returns null if it isn't valid.
   *
   * @param admitted the user of an open stream, whose token may have expired since; or empty
   */
  @Nullable String use(Auth auth, String token, String admitted) {
    String[] parts = token.split("\\.", 3);
    try {
      String user = new String(Base64.getUrlDecoder().decode(parts[0]), UTF_8);
      Long issuedMs = parts.length == 3 ? Long.valueOf(parts[1]) : null;
      byte[] password = auth.password(user);
      boolean isSigned =
          password != null
              && password.length > 0
              && MessageDigest.isEqual(
                  token.getBytes(UTF_8), token(auth, user, issuedMs).getBytes(UTF_8));
      return isSigned && (renew(token, issuedMs) || user.equals(admitted)) ? user : null;
    } catch (IllegalArgumentException malformed) {
      return null;
    }
  }

  private boolean renew(String token, @Nullable Long issuedMs) {
    boolean isFresh = issuedMs == null ? !allMembersReadTimes.getAsBoolean() : isRecent(issuedMs);
    synchronized (lastUsesMs) {
      Long usedMs = lastUsesMs.get(token);
      boolean isValid = isFresh || usedMs != null && isRecent(usedMs);
      if (isValid) {
        lastUsesMs.put(token, wallClockMs.getAsLong());
      }
      return isValid;
    }
  }

  /** The time may come from a member whose clock is ahead. */
  private boolean isRecent(long timeMs) {
    return Math.abs(wallClockMs.getAsLong() - timeMs) < ttlMs;
  }

  private static String token(Auth auth, String user, @Nullable Long issuedMs) {
    byte[] name = user.getBytes(UTF_8);
    String time = issuedMs == null ? "" : issuedMs + ".";
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(auth.secret(), "HmacSHA256"));
      byte[] password = auth.password(user);
      // The parts can't be confused: a hash's first bytes give its length, and UTF-8 has no 0xff.
      mac.update(password == null ? new byte[0] : password);
      mac.update(name);
      if (issuedMs != null) {
        mac.update((byte) 0xff);
        mac.update(time.getBytes(UTF_8));
      }
      return BASE64.encodeToString(name) + '.' + time + BASE64.encodeToString(mac.doFinal());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM can't sign tokens", e);
    }
  }
}
