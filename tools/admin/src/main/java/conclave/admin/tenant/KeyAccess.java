package conclave.admin.tenant;

import conclave.admin.keys.KeyText;
import conclave.admin.keys.KeyUsers;
import conclave.admin.tenant.TenantPlan.Step;
import conclave.keyspace.KeyRange;
import conclave.protocol.tenant.TenantSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Plans a tenant's role of etcd, {@code tenant:NAME}. Only a tenant with both users and prefixes
 * has one, so that the others need no port for etcd.
 *
 * @param admitsOnlyRoot whether {@code protect.keys} keeps other users out until users are enabled
 */
record KeyAccess(KeyUsers users, boolean admitsOnlyRoot, TenantPlan plan) {
  private static String roleOf(TenantSpec tenant) {
    return "tenant:" + tenant.name();
  }

  static boolean hasRole(TenantSpec tenant) {
    return !tenant.prefixes().isEmpty() && !Logins.forKeys(tenant).isEmpty();
  }

  private static boolean contains(List<KeyRange> ranges, String prefix) {
    KeyRange wanted = KeyText.prefix(prefix);
    return ranges.stream()
        .anyMatch(
            it -> Arrays.equals(it.key(), wanted.key()) && Arrays.equals(it.end(), wanted.end()));
  }

  /** Returns the steps that take back what a tenant no longer needs. */
  List<Step> removals(TenantSpec before, TenantSpec wanted) {
    String name = before.name();
    String role = roleOf(before);
    Optional<List<KeyRange>> present = hasRole(before) ? users.rangesOf(role) : Optional.empty();
    if (present.isEmpty()) {
      return List.of();
    }
    TenantSpec kept = hasRole(wanted) ? wanted : TenantSpec.empty(name);
    List<String> dropped =
        before.prefixes().stream()
            .filter(prefix -> !kept.prefixes().contains(prefix) && contains(present.get(), prefix))
            .toList();
    if (!hasRole(wanted) && dropped.size() == present.get().size()) {
      return List.of(new Step(name, "delete etcd's role " + role, () -> users.deleteRole(role)));
    }
    List<Step> steps = new ArrayList<>();
    for (String prefix : dropped) {
      steps.add(
          new Step(
              name,
              "take the keys that begin with %s from etcd's role %s".formatted(prefix, role),
              () -> users.forbid(role, KeyText.prefix(prefix))));
    }
    for (String user : Logins.forKeys(before)) {
      if (!Logins.forKeys(kept).contains(user)) {
        steps.add(
            new Step(
                name,
                "take the role %s from etcd's user %s".formatted(role, user),
                () -> users.unassign(user, role)));
      }
    }
    return steps;
  }

  /** Names the roles that a tenant's users keep without its own role. */
  void warnOfRemaining(TenantSpec tenant) {
    for (String user : hasRole(tenant) ? Logins.forKeys(tenant) : List.<String>of()) {
      List<String> others =
          users.roles(user).orElse(List.of()).stream()
              .filter(it -> !it.equals(roleOf(tenant)))
              .toList();
      if (!others.isEmpty()) {
        plan.warn(
            "etcd's user %s keeps its other roles: %s.".formatted(user, String.join(", ", others)));
      }
    }
  }

  List<Step> additions(TenantSpec wanted) {
    if (!hasRole(wanted)) {
      return List.of();
    }
    String name = wanted.name();
    String role = roleOf(wanted);
    List<KeyRange> present = users.rangesOf(role).orElse(List.of());
    List<Step> steps = new ArrayList<>();
    for (String prefix : wanted.prefixes()) {
      if (!contains(present, prefix)) {
        steps.add(
            new Step(
                name,
                "give the keys that begin with %s to etcd's role %s".formatted(prefix, role),
                () -> users.permit(role, KeyText.prefix(prefix))));
      }
    }
    for (String user : Logins.forKeys(wanted)) {
      Optional<List<String>> roles = users.roles(user);
      if (!roles.orElse(List.of()).contains(role)) {
        String text =
            roles.isPresent()
                ? "give etcd's user %s the role %s".formatted(user, role)
                : "create etcd's user %s without a password, and with the role %s"
                    .formatted(user, role);
        steps.add(new Step(name, text, () -> users.assign(user, role)));
      }
    }
    return steps;
  }

  /** Enables users only where that locks no client out. */
  void enableFor(TenantSpec first) {
    if (users.root().areUsersEnabled()) {
      return;
    }
    if (admitsOnlyRoot) {
      plan.add(new Step(first.name(), "enable etcd's users", users::enable));
    } else {
      plan.warn(
          "etcd's users are disabled, so every client can use all keys. \"etcdctl auth enable\" changes that.");
    }
  }
}
