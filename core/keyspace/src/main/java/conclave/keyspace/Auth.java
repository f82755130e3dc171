package conclave.keyspace;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Users, roles, and whether they are checked. Immutable. */
public final class Auth {
  static final Auth EMPTY = new Auth(false, 0, new byte[0], new TreeMap<>(), new TreeMap<>());

  /** The name of the user and of the role that may do everything. */
  private static final String ROOT = "root";

  private final boolean isEnabled;
  private final long revision;
  private final byte[] secret;
  private final SortedMap<String, User> users;
  private final SortedMap<String, List<Permission>> roles;

  /** The permissions of all roles of a user together, by key. */
  private final SortedMap<String, List<Permission>> permissions = new TreeMap<>();

  /** Computed once, because each change of keys needs it. */
  private final long digest;

  private final long sizeBytes;

  /**
   * A user.
   *
   * @param password its hash, or empty for a user without one
   */
  public record User(byte[] password, SortedSet<String> roles) {
    static User read(JuteReader in) {
      return new User(KeyWrite.readBytes(in), new TreeSet<>(in.readVector(JuteReader::readString)));
    }

    void write(JuteWriter out) {
      out.writeBuffer(password);
      out.writeVector(List.copyOf(roles), JuteWriter::writeString);
    }
  }

  private Auth(
      boolean isEnabled,
      long revision,
      byte[] secret,
      SortedMap<String, User> users,
      SortedMap<String, List<Permission>> roles) {
    this.isEnabled = isEnabled;
    this.revision = revision;
    this.secret = secret;
    this.users = users;
    this.roles = roles;
    users.forEach((name, user) -> permissions.put(name, permissionsOf(user)));
    this.digest = isEmpty() ? 0 : computeDigest();
    this.sizeBytes = computeSizeBytes();
  }

  /**
   * Returns the users and roles of another store.
   *
   * @param secret the key by which the members sign tokens
   */
  public static Auth of(
      boolean isEnabled,
      long revision,
      byte[] secret,
      Map<String, User> users,
      Map<String, List<Permission>> roles) {
    return !isEnabled && users.isEmpty() && roles.isEmpty()
        ? EMPTY
        : new Auth(
            isEnabled, Math.max(1, revision), secret, new TreeMap<>(users), new TreeMap<>(roles));
  }

  /** Whether there is a user or a role. */
  boolean hasEntries() {
    return !users.isEmpty() || !roles.isEmpty();
  }

  private List<Permission> permissionsOf(User user) {
    List<Permission> all = new ArrayList<>();
    user.roles.forEach(role -> all.addAll(roles.getOrDefault(role, List.of())));
    all.sort(Permission.BY_KEY);
    return all;
  }

  private long computeDigest() {
    JuteWriter bytes = new JuteWriter(1_000);
    write(bytes);
    return KeyValue.mix(4, bytes.toByteArray());
  }

  long digest() {
    return digest;
  }

  boolean isEmpty() {
    return revision == 0;
  }

  /** The estimated memory. */
  long sizeBytes() {
    return sizeBytes;
  }

  private long computeSizeBytes() {
    long bytes = 0;
    for (List<Permission> role : roles.values()) {
      bytes += 200;
      for (Permission permission : role) {
        bytes += 100L + permission.range().sizeBytes();
      }
    }
    return bytes + 500L * users.size();
  }

  static Auth read(JuteReader in) {
    boolean isEnabled = in.readBool();
    long revision = in.readLong();
    byte[] secret = KeyWrite.readBytes(in);
    TreeMap<String, User> users = new TreeMap<>();
    for (int i = in.readInt(); i > 0; i--) {
      users.put(in.readString(), User.read(in));
    }
    TreeMap<String, List<Permission>> roles = new TreeMap<>();
    for (int i = in.readInt(); i > 0; i--) {
      roles.put(in.readString(), in.readVector(Permission::read));
    }
    return new Auth(isEnabled, revision, secret, users, roles);
  }

  void write(JuteWriter out) {
    out.writeBool(isEnabled);
    out.writeLong(revision);
    out.writeBuffer(secret);
    out.writeInt(users.size());
    users.forEach((name, user) -> {
      out.writeString(name);
      user.write(out);
    });
    out.writeInt(roles.size());
    roles.forEach((name, role) -> {
      out.writeString(name);
      out.writeVector(role, (to, permission) -> permission.write(to));
    });
  }

  // --- for clients

  public boolean isEnabled() {
    return isEnabled;
  }

  /** Counts the changes. */
  public long revision() {
    return revision;
  }

  /** The key by which the members sign tokens. */
  public byte[] secret() {
    return secret;
  }

  public List<String> users() {
    return List.copyOf(users.keySet());
  }

  public List<String> roles() {
    return List.copyOf(roles.keySet());
  }

  /** The hash of a user's password, which is empty if there is none; null for an unknown user. */
  public byte @Nullable [] password(String user) {
    User found = users.get(user);
    return found == null ? null : found.password;
  }

  /** The roles of a user, or null if the user doesn't exist. */
  public @Nullable List<String> rolesOf(String user) {
    User found = users.get(user);
    return found == null ? null : List.copyOf(found.roles);
  }

  /** The permissions of a role, or null if it doesn't exist. */
  public @Nullable List<Permission> permissionsOf(String role) {
    return roles.get(role);
  }

  /** Whether a user may do everything. */
  public boolean isAdmin(String user) {
    User found = users.get(user);
    return found != null && found.roles.contains(ROOT);
  }

  boolean permits(String user, Permission.Type type, KeyRange range) {
    return isAdmin(user)
        || Permission.cover(permissions.getOrDefault(user, List.of()), type, range);
  }

  // --- changes

  /** Returns why a change is impossible, or null; in etcd's order. */
  @Nullable Refusal check(AuthChange change) {
    User user = users.get(change.user());
    List<Permission> role = roles.get(change.role());
    boolean isRootUser = isEnabled && change.user().equals(ROOT);
    boolean isRootRole = isEnabled && change.role().equals(ROOT);
    return switch (change.kind()) {
      case ENABLE ->
          isEnabled
              ? null
              : users.get(ROOT) == null
                  ? Refusal.ROOT_USER_NOT_FOUND
                  : isAdmin(ROOT) ? null : Refusal.ROOT_ROLE_NOT_GRANTED;
      case DISABLE -> null;
      case ADD_USER ->
          change.user().isEmpty() ? Refusal.EMPTY_USER : user != null ? Refusal.USER_EXISTS : null;
      case DELETE_USER ->
          isRootUser ? Refusal.INVALID_MANAGEMENT : user == null ? Refusal.USER_NOT_FOUND : null;
      case SET_PASSWORD -> user == null ? Refusal.USER_NOT_FOUND : null;
      case GRANT_ROLE ->
          user == null
              ? Refusal.USER_NOT_FOUND
              : role == null && !change.role().equals(ROOT) ? Refusal.ROLE_NOT_FOUND : null;
      case REVOKE_ROLE ->
          isRootUser && isRootRole
              ? Refusal.INVALID_MANAGEMENT
              : user == null
                  ? Refusal.USER_NOT_FOUND
                  : user.roles.contains(change.role()) ? null : Refusal.ROLE_NOT_GRANTED;
      case ADD_ROLE ->
          change.role().isEmpty() ? Refusal.EMPTY_ROLE : role != null ? Refusal.ROLE_EXISTS : null;
      case DELETE_ROLE ->
          isRootRole ? Refusal.INVALID_MANAGEMENT : role == null ? Refusal.ROLE_NOT_FOUND : null;
      case GRANT_PERMISSION -> role == null ? Refusal.ROLE_NOT_FOUND : null;
      case REVOKE_PERMISSION ->
          role == null
              ? Refusal.ROLE_NOT_FOUND
              : role.stream().anyMatch(each -> each.isFor(range(change)))
                  ? null
                  : Refusal.PERMISSION_NOT_GRANTED;
    };
  }

  private static KeyRange range(AuthChange change) {
    return change.permissions().get(0).range();
  }

  /** Makes a change that is possible. */
  Auth with(AuthChange change) {
    TreeMap<String, User> newUsers = new TreeMap<>(users);
    TreeMap<String, List<Permission>> newRoles = new TreeMap<>(roles);
    switch (change.kind()) {
      case ENABLE, DISABLE -> {
        // Neither users nor roles change.
      }
      case ADD_USER -> newUsers.put(change.user(), new User(change.secret(), new TreeSet<>()));
      case DELETE_USER -> newUsers.remove(change.user());
      case SET_PASSWORD ->
          newUsers.computeIfPresent(
              change.user(), (name, user) -> new User(change.secret(), user.roles));
      case GRANT_ROLE -> setRole(newUsers, change.user(), change.role(), true);
      case REVOKE_ROLE -> setRole(newUsers, change.user(), change.role(), false);
      case ADD_ROLE -> newRoles.put(change.role(), List.of());
      case DELETE_ROLE -> {
        newRoles.remove(change.role());
        users.keySet().forEach(user -> setRole(newUsers, user, change.role(), false));
      }
      case GRANT_PERMISSION, REVOKE_PERMISSION ->
          newRoles.computeIfPresent(change.role(), (name, role) -> changed(role, change));
    }
    boolean willBeEnabled =
        isEnabled
            ? change.kind() != AuthChange.Kind.DISABLE
            : change.kind() == AuthChange.Kind.ENABLE;
    return new Auth(
        willBeEnabled,
        revision + 1,
        change.kind() == AuthChange.Kind.ENABLE ? change.secret() : secret,
        newUsers,
        newRoles);
  }

  private static void setRole(
      SortedMap<String, User> users, String name, String role, boolean has) {
    users.computeIfPresent(
        name,
        (ignored, user) -> {
          TreeSet<String> roles = new TreeSet<>(user.roles);
          if (has) {
            roles.add(role);
          } else {
            roles.remove(role);
          }
          return new User(user.password, roles);
        });
  }

  /** A permission replaces the one for the same range. */
  private static List<Permission> changed(List<Permission> role, AuthChange change) {
    List<Permission> permissions = new ArrayList<>(role);
    permissions.removeIf(each -> each.isFor(range(change)));
    if (change.kind() == AuthChange.Kind.GRANT_PERMISSION) {
      permissions.add(change.permissions().get(0));
      permissions.sort(Permission.BY_KEY);
    }
    return List.copyOf(permissions);
  }
}
