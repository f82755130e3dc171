package conclave.admin.keys;

import conclave.keyspace.KeyRange;
import conclave.keyspace.Refusal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Manages etcd's users and roles. An application with a certificate has one role, {@code CN=NAME}.
 * Every method can be repeated, blocks, and fails with a {@link KeyException}.
 */
public record KeyUsers(KeyClient root) {
  /** Lets a user read and write a range, and creates the user if necessary. */
  public void grant(String user, KeyRange range) {
    permit(roleOf(user), range);
    assign(user, roleOf(user));
  }

  /** Lets a role read and write a range, and creates the role if necessary. */
  public void permit(String role, KeyRange range) {
    call("role/add", Map.of("name", role), Refusal.ROLE_EXISTS);
    Object permission = Requests.range(range, Map.of("permType", "READWRITE"));
    root.call(Call.repeatable("auth/role/grant", Map.of("name", role, "perm", permission)));
  }

  /** Gives a role to a user. A user that is missing is created, and logs in by a certificate. */
  public void assign(String user, String role) {
    call("user/add", withoutPassword(user), Refusal.USER_EXISTS);
    root.call(Call.repeatable("auth/user/grant", Map.of("user", user, "role", role)));
  }

  /** Takes back a range that {@link #grant} has given. */
  public void takeBack(String user, KeyRange range) {
    forbid(roleOf(user), range);
  }

  /** Reverses {@link #permit}. */
  public void forbid(String role, KeyRange range) {
    call(
        "role/revoke",
        Requests.range(range, Map.of("role", role)),
        Refusal.PERMISSION_NOT_GRANTED,
        Refusal.ROLE_NOT_FOUND);
  }

  /** Reverses {@link #assign}, and keeps the user. */
  public void unassign(String user, String role) {
    call(
        "user/revoke",
        Map.of("name", user, "role", role),
        Refusal.ROLE_NOT_GRANTED,
        Refusal.USER_NOT_FOUND);
  }

  public void deleteRole(String role) {
    call("role/delete", Map.of("role", role), Refusal.ROLE_NOT_FOUND);
  }

  /** Returns the ranges for which a role has any permission; empty if it doesn't exist. */
  public Optional<List<KeyRange>> rangesOf(String role) {
    return find("role/get", Map.of("role", role), Answers.Role.class, Refusal.ROLE_NOT_FOUND)
        .map(found ->
            found.perm().stream().map(it -> new KeyRange(it.key(), it.rangeEnd())).toList());
  }

  /** A role with the user's plain name may exist already, and belong to other users. */
  public static String roleOf(String user) {
    return "CN=" + user;
  }

  /** Returns the roles of a user; empty if the user doesn't exist. */
  public Optional<List<String>> roles(String user) {
    return find("user/get", Map.of("name", user), Answers.User.class, Refusal.USER_NOT_FOUND)
        .map(Answers.User::roles);
  }

  private <T> Optional<T> find(String method, Object request, Class<T> type, Refusal missing) {
    try {
      return Optional.of(root.call(Call.repeatable("auth/" + method, request), type));
    } catch (KeyException e) {
      if (e.is(missing)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Returns the ranges that a user may read. Every user may ask that about itself. */
  public List<KeyRange> readableRanges(String user) {
    return roles(user).orElse(List.of()).stream()
        .flatMap(role ->
            root
                .call(Call.repeatable("auth/role/get", Map.of("role", role)), Answers.Role.class)
                .perm()
                .stream())
        .filter(grant -> !"WRITE".equals(grant.type()))
        .map(grant -> new KeyRange(grant.key(), grant.rangeEnd()))
        .toList();
  }

  /** Lets the servers check permissions. The user root logs in only by a certificate. */
  public void enable() {
    call("user/add", withoutPassword("root"), Refusal.USER_EXISTS);
    call("role/add", Map.of("name", "root"), Refusal.ROLE_EXISTS);
    root.call(Call.repeatable("auth/user/grant", Map.of("user", "root", "role", "root")));
    root.call(Call.repeatable("auth/enable", Map.of()));
  }

  private static Object withoutPassword(String user) {
    return Map.of("name", user, "options", Map.of("no_password", true));
  }

  /** Deletes a user and its role, and keeps its keys. */
  public void delete(String user) {
    call("user/delete", Map.of("name", user), Refusal.USER_NOT_FOUND);
    deleteRole(roleOf(user));
  }

  private void call(String method, Object request, Refusal... alreadyDone) {
    try {
      root.call(Call.repeatable("auth/" + method, request));
    } catch (KeyException e) {
      if (Arrays.stream(alreadyDone).noneMatch(e::is)) {
        throw e;
      }
    }
  }
}
