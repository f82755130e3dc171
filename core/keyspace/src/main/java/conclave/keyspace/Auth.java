package conclave.keyspace;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Users, roles, and whether they are checked. Immutable; a change shares all other entries. */
public final class Auth {
  /** The limit of {@link #sizeBytes} for changes. A snapshot has all entries in one item. */
  public static final long MAX_BYTES = 48 << 20;

  static final Auth EMPTY =
      new Auth(false, 0, new byte[0], SortedTree.empty(), SortedTree.empty(), 0, null);

  /** The name of the user and of the role that may do everything. */
  private static final String ROOT = "root";

  /** Each byte is also in the buffers of the digest, of a snapshot and of its verification. */
  private static final int COPIES = 4;

  /** The objects of a permission or of a user's role. Users and roles have several times that. */
  private static final int ITEM_BYTES = 100;

  /** See {@link #isDigestDue}. */
  private static final int HASHED_BYTES_PER_CHANGE = 256 << 10;

  private final boolean isEnabled;
  private final long revision;
  private final byte[] secret;
  private final SortedTree<Named<User>> users;
  private final SortedTree<Named<List<Permission>>> roles;
  private final long sizeBytes;

  /** Computed once, because each change of keys needs it. */
  private final long digest;

  private record Named<T>(String name, T value) implements Comparable<Named<T>> {
    static <T> Comparable<Named<T>> at(String name) {
      return other -> name.compareTo(other.name);
    }

    @Override
    public int compareTo(Named<T> other) {
      return name.compareTo(other.name);
    }
  }

  /**
   * A user.
   *
   * @param password its hash, or empty for a user without one
   */
  public record User(byte[] password, SortedSet<String> roles) {
    static User read(JuteReader in) {
      return new User(KeyWrite.readBytes(in), new TreeSet<>(in.readVector(AuthChange::readName)));
    }

    private User withRole(String role, boolean has) {
      TreeSet<String> changed = new TreeSet<>(roles);
      if (has) {
        changed.add(role);
      } else {
        changed.remove(role);
      }
      return new User(password, changed);
    }

    void write(JuteWriter out) {
      out.writeBuffer(password);
      out.writeInt(roles.size());
      roles.forEach(out::writeString);
    }
  }

  /**
   * @param digest null to compute it
   */
  private Auth(
      boolean isEnabled,
      long revision,
      byte[] secret,
      SortedTree<Named<User>> users,
      SortedTree<Named<List<Permission>>> roles,
      long sizeBytes,
      @Nullable Long digest) {
    this.isEnabled = isEnabled;
    this.revision = revision;
    this.secret = secret;
    this.users = users;
    this.roles = roles;
    this.sizeBytes = sizeBytes;
    this.digest = digest != null ? digest : isEmpty() ? 0 : computeDigest();
  }

  private static Auth ofSorted(
      boolean isEnabled,
      long revision,
      byte[] secret,
      SortedMap<String, User> users,
      SortedMap<String, List<Permission>> roles) {
    long bytes = 0;
    for (var user : users.entrySet()) {
      bytes += userBytes(user.getKey(), user.getValue());
    }
    for (var role : roles.entrySet()) {
      bytes += roleBytes(role.getKey(), role.getValue());
    }
    return new Auth(isEnabled, revision, secret, treeOf(users), treeOf(roles), bytes, null);
  }

  private static <T> SortedTree<Named<T>> treeOf(SortedMap<String, T> entries) {
    return SortedTree.of(
        entries.entrySet().stream()
            .map(each -> new Named<>(each.getKey(), each.getValue()))
            .toList());
  }

  private static <T> @Nullable T find(SortedTree<Named<T>> entries, String name) {
    Named<T> found = entries.find(Named.at(name));
    return found == null ? null : found.value;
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
    if (!isEnabled && users.isEmpty() && roles.isEmpty()) {
      return EMPTY;
    }
    TreeMap<String, List<Permission>> sorted = new TreeMap<>(roles);
    sorted.replaceAll((name, role) -> role.stream().sorted(Permission.BY_KEY).toList());
    return ofSorted(isEnabled, Math.max(1, revision), secret, new TreeMap<>(users), sorted);
  }

  /** Whether there is a user or a role. */
  boolean hasEntries() {
    return users.size() > 0 || roles.size() > 0;
  }

  private long computeDigest() {
    JuteWriter bytes = new JuteWriter(1_000 + (int) (sizeBytes / COPIES));
    write(bytes);
    return KeyValue.mix(4, bytes.array(), bytes.length());
  }

  /**
   * Whether a member that applies the next change computes its digest. The log's format defines the
   * digest as one hash of all entries. With many entries, members take most digests from the log,
   * so that the time of a replay is proportional to the number of changes.
   */
  boolean isDigestDue() {
    return revision % Long.highestOneBit(1 + sizeBytes / HASHED_BYTES_PER_CHANGE) == 0;
  }

  long digest() {
    return digest;
  }

  boolean isEmpty() {
    return revision == 0;
  }

  /** The estimated memory. */
  public long sizeBytes() {
    return sizeBytes;
  }

  private static long userBytes(String name, @Nullable User user) {
    return user == null
        ? 0
        : 3 * ITEM_BYTES
            + copiesOf(name)
            + (long) COPIES * user.password.length
            + user.roles.stream().mapToLong(role -> ITEM_BYTES + copiesOf(role)).sum();
  }

  private static long roleBytes(String name, @Nullable List<Permission> role) {
    if (role == null) {
      return 0;
    }
    long bytes = 2 * ITEM_BYTES + copiesOf(name);
    for (Permission permission : role) {
      bytes += ITEM_BYTES + (long) COPIES * permission.range().sizeBytes();
    }
    return bytes;
  }

  private static long copiesOf(String name) {
    return (long) COPIES * name.getBytes(StandardCharsets.UTF_8).length;
  }

  static Auth read(JuteReader in) {
    boolean isEnabled = in.readBool();
    long revision = in.readLong();
    byte[] secret = KeyWrite.readBytes(in);
    TreeMap<String, User> users = new TreeMap<>();
    for (int i = in.readInt(); i > 0; i--) {
      users.put(AuthChange.readName(in), User.read(in));
    }
    TreeMap<String, List<Permission>> roles = new TreeMap<>();
    for (int i = in.readInt(); i > 0; i--) {
      roles.put(AuthChange.readName(in), in.readVector(Permission::read));
    }
    return ofSorted(isEnabled, revision, secret, users, roles);
  }

  void write(JuteWriter out) {
    out.writeBool(isEnabled);
    out.writeLong(revision);
    out.writeBuffer(secret);
    out.writeInt(users.size());
    users.forEach(
        0,
        users.size(),
        user -> {
          out.writeString(user.name);
          user.value.write(out);
        });
    out.writeInt(roles.size());
    roles.forEach(
        0,
        roles.size(),
        role -> {
          out.writeString(role.name);
          out.writeVector(role.value, (to, permission) -> permission.write(to));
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
    return new MappedList<>(users.list(0, users.size()), Named::name);
  }

  public List<String> roles() {
    return new MappedList<>(roles.list(0, roles.size()), Named::name);
  }

  /** The hash of a user's password, which is empty if there is none; null for an unknown user. */
  public byte @Nullable [] password(String user) {
    User found = find(users, user);
    return found == null ? null : found.password;
  }

  /** The roles of a user, or null if the user doesn't exist. */
  public @Nullable List<String> rolesOf(String user) {
    User found = find(users, user);
    return found == null ? null : List.copyOf(found.roles);
  }

  /** The permissions of a role, or null if it doesn't exist. */
  public @Nullable List<Permission> permissionsOf(String role) {
    return find(roles, role);
  }

  /** Whether a user may do everything. */
  public boolean isAdmin(String user) {
    User found = find(users, user);
    return found != null && found.roles.contains(ROOT);
  }

  /** Returns what all roles of a user permit together, or null if the user doesn't exist. */
  @Nullable Grants grantsOf(String user) {
    User found = find(users, user);
    if (found == null) {
      return null;
    }
    List<List<Permission>> granted = new ArrayList<>();
    for (String name : found.roles) {
      granted.add(Objects.requireNonNullElse(find(roles, name), List.of()));
    }
    return new Grants(granted);
  }

  // --- changes

  /** Returns why a change is impossible, or null; in etcd's order. */
  @Nullable Refusal check(AuthChange change) {
    User user = find(users, change.user());
    List<Permission> role = find(roles, change.role());
    boolean adds =
        change.kind() == AuthChange.Kind.ADD_USER || change.kind() == AuthChange.Kind.ADD_ROLE;
    // A member with 0.7.0 would read such a name differently, and stop.
    if (adds
        && (change.user() + change.role()).chars().anyMatch(c -> Character.isSurrogate((char) c))) {
      return Refusal.INVALID_MANAGEMENT;
    }
    boolean isRootUser = isEnabled && change.user().equals(ROOT);
    boolean isRootRole = isEnabled && change.role().equals(ROOT);
    return switch (change.kind()) {
      case ENABLE ->
          isEnabled
              ? null
              : find(users, ROOT) == null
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

  /**
   * Makes a change that is possible.
   *
   * @param nextDigest that of the result; null to compute it
   */
  Auth with(AuthChange change, @Nullable Long nextDigest) {
    Entries next = new Entries();
    String name = change.user();
    User user = find(users, name);
    List<Permission> role = find(roles, change.role());
    switch (change.kind()) {
      case ENABLE, DISABLE -> {
        // Neither users nor roles change.
      }
      case ADD_USER -> next.setUser(name, new User(change.secret(), new TreeSet<>()));
      case DELETE_USER -> next.setUser(name, null);
      case SET_PASSWORD ->
          next.setUser(name, user == null ? null : new User(change.secret(), user.roles));
      case GRANT_ROLE, REVOKE_ROLE -> {
        boolean has = change.kind() == AuthChange.Kind.GRANT_ROLE;
        next.setUser(name, user == null ? null : user.withRole(change.role(), has));
      }
      case ADD_ROLE -> next.setRole(change.role(), List.of());
      case DELETE_ROLE -> {
        next.setRole(change.role(), null);
        users.forEach(
            0,
            users.size(),
            each -> {
              if (each.value.roles.contains(change.role())) {
                next.setUser(each.name, each.value.withRole(change.role(), false));
              }
            });
      }
      case GRANT_PERMISSION, REVOKE_PERMISSION ->
          next.setRole(change.role(), role == null ? null : changed(role, change));
    }
    boolean willBeEnabled =
        isEnabled
            ? change.kind() != AuthChange.Kind.DISABLE
            : change.kind() == AuthChange.Kind.ENABLE;
    return new Auth(
        willBeEnabled,
        revision + 1,
        change.kind() == AuthChange.Kind.ENABLE ? change.secret() : secret,
        next.nextUsers,
        next.nextRoles,
        next.bytes,
        nextDigest);
  }

  /** The entries of a successor. A null value deletes an entry. */
  private final class Entries {
    SortedTree<Named<User>> nextUsers = users;
    SortedTree<Named<List<Permission>>> nextRoles = roles;
    long bytes = sizeBytes;

    void setUser(String name, @Nullable User user) {
      bytes += userBytes(name, user) - userBytes(name, find(nextUsers, name));
      nextUsers = set(nextUsers, name, user);
    }

    void setRole(String name, @Nullable List<Permission> role) {
      bytes += roleBytes(name, role) - roleBytes(name, find(nextRoles, name));
      nextRoles = set(nextRoles, name, role);
    }

    private static <T> SortedTree<Named<T>> set(
        SortedTree<Named<T>> entries, String name, @Nullable T value) {
      if (value != null) {
        return entries.with(new Named<>(name, value));
      }
      int index = entries.indexOf(Named.at(name));
      return find(entries, name) == null ? entries : entries.without(index, index + 1);
    }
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
