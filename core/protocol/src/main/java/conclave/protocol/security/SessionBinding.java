package conclave.protocol.security;

import conclave.protocol.Id;
import conclave.protocol.SessionPassword;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Ties a session to the name in the certificate with which it was opened.
 *
 * <p>The password of a bound session is a MAC of its id and that name, under a secret of the
 * ensemble. Its id has a mark in the second byte, so every member knows which kind of password to
 * expect without storing anything about the session. Other ids have the time there, and that equals
 * the mark only for seven weeks in 2009 and in 2044.
 */
public final class SessionBinding {
  /** The znode with the secret. */
  public static final String PATH = "/zookeeper/sessions";

  /** For an ensemble without a secret. */
  public static final SessionBinding NONE = new SessionBinding(null, false);

  private static final String MAC = "HmacSHA256";
  private static final long SECOND_BYTE = 0xffL << 48;
  private static final long MARK = 0x20L << 48;

  private final byte @Nullable [] secret;
  private final boolean bindsNewSessions;

  /**
   * @param secret null or empty without one
   * @param bindsNewSessions otherwise only the sessions that are bound already are checked
   */
  public SessionBinding(byte @Nullable [] secret, boolean bindsNewSessions) {
    this.secret = secret == null || secret.length == 0 ? null : secret;
    this.bindsNewSessions = bindsNewSessions;
  }

  public static boolean isMarked(long sessionId) {
    return (sessionId & SECOND_BYTE) == MARK;
  }

  /** Returns the id that a marked one had before, if that had the second byte of another id. */
  public static long unmarked(long sessionId, long other) {
    return isMarked(sessionId) ? sessionId & ~SECOND_BYTE | other & SECOND_BYTE : sessionId;
  }

  /** Returns the id of a new session, from the next one of the server's sequence. */
  public long newId(long next, List<Id> ids) {
    if (secret != null && bindsNewSessions && !nameIn(ids).isEmpty()) {
      return next & ~SECOND_BYTE | MARK;
    }
    return isMarked(next) ? next + (1L << 48) : next;
  }

  /** Returns the password of a session, for a client with these ids. */
  public byte[] password(long sessionId, List<Id> ids) {
    if (secret == null || !isMarked(sessionId)) {
      return SessionPassword.of(sessionId);
    }
    try {
      Mac mac = Mac.getInstance(MAC);
      mac.init(new SecretKeySpec(secret, MAC));
      mac.update(ByteBuffer.allocate(Long.BYTES).putLong(sessionId).array());
      return Arrays.copyOf(
          mac.doFinal(nameIn(ids).getBytes(StandardCharsets.UTF_8)), SessionPassword.LENGTH);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has " + MAC, e);
    }
  }

  /** Whether a client with these ids may resume the session with that password. */
  public boolean permits(long sessionId, byte @Nullable [] presented, List<Id> ids) {
    return presented != null && MessageDigest.isEqual(password(sessionId, ids), presented);
  }

  private static String nameIn(List<Id> ids) {
    return ids.stream().filter(id -> id.scheme().equals("x509")).map(Id::id).findFirst().orElse("");
  }
}
