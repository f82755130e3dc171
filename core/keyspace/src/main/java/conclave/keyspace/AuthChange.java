package conclave.keyspace;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A change of users, roles or permissions.
 *
 * @param user empty if the kind has none, like {@code role}
 * @param secret the hash of a password, which is empty for a user without one; with {@code ENABLE},
 *     the key by which the members sign tokens
 * @param permissions one for the kinds that grant or revoke a permission
 */
public record AuthChange(
    Kind kind, String user, String role, byte[] secret, List<Permission> permissions) {
  private static final byte[] NO_BYTES = {};

  /** The order is part of the log's format: add new ones at the end. */
  public enum Kind {
    ENABLE,
    DISABLE,
    ADD_USER,
    DELETE_USER,
    SET_PASSWORD,
    GRANT_ROLE,
    REVOKE_ROLE,
    ADD_ROLE,
    DELETE_ROLE,
    GRANT_PERMISSION,
    REVOKE_PERMISSION
  }

  public static AuthChange of(Kind kind, String user, String role) {
    return new AuthChange(kind, user, role, NO_BYTES, List.of());
  }

  public static AuthChange withSecret(Kind kind, String user, byte[] secret) {
    return new AuthChange(kind, user, "", secret, List.of());
  }

  public static AuthChange of(Kind kind, String role, Permission permission) {
    return new AuthChange(kind, "", role, NO_BYTES, List.of(permission));
  }

  static AuthChange read(JuteReader in) {
    int kind = in.readByte();
    if (kind < 0 || kind >= Kind.values().length) {
      throw new MalformedRecordException("kind of auth change=" + kind);
    }
    AuthChange change =
        new AuthChange(
            Kind.values()[kind],
            readName(in),
            readName(in),
            KeyWrite.readBytes(in),
            in.readVector(Permission::read));
    boolean hasPermission = change.kind.compareTo(Kind.GRANT_PERMISSION) >= 0;
    if (change.permissions.size() != (hasPermission ? 1 : 0)) {
      throw new MalformedRecordException("permissions=" + change.permissions.size());
    }
    return change;
  }

  /**
   * Reads the name of a user or role exactly as {@link JuteWriter#writeString} has written it. The
   * digest covers the name, and a decoder of UTF-8 would replace its surrogates.
   */
  static String readName(JuteReader in) {
    return Objects.requireNonNullElse(readNullableName(in), JuteReader.NULL_STRING);
  }

  static @Nullable String readNullableName(JuteReader in) {
    byte[] bytes = in.readBuffer();
    return bytes == null ? null : new String(bytes, Charset.forName("CESU-8"));
  }

  void write(JuteWriter out) {
    out.writeByte(kind.ordinal());
    out.writeString(user);
    out.writeString(role);
    out.writeBuffer(secret);
    out.writeVector(permissions, (to, permission) -> permission.write(to));
  }

  long sizeBytes() {
    long bytes = (long) user.length() + role.length() + secret.length;
    for (Permission permission : permissions) {
      bytes += permission.range().sizeBytes();
    }
    return bytes;
  }
}
