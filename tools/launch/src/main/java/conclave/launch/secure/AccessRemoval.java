package conclave.launch.secure;

import static conclave.launch.secure.OperatorFolder.refused;

import conclave.admin.connection.Target;
import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyException;
import conclave.admin.keys.KeyText;
import conclave.admin.keys.KeyUsers;
import conclave.client.ConclaveClient;
import conclave.launch.LaunchException;
import conclave.protocol.PathMap;
import conclave.protocol.Paths;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Takes an application out of the ACLs and of etcd's users, and reports that. Can be repeated. */
final class AccessRemoval {
  private final CommandContext context;
  private final Target target;
  private final Issued client;
  private final String name;
  private final @Nullable Issued next;
  private final @Nullable String successor;
  private final boolean dryRun;

  /** The reported subtrees. */
  private final Set<String> lost = new LinkedHashSet<>();

  /** The same without the root, whose ACL doesn't stand for a subtree. */
  private final PathMap<String> lostSubtrees = new PathMap<>();

  /**
   * @param next the application that gets its subtrees and prefixes; null for none
   */
  AccessRemoval(
      CommandContext context, Target target, Issued client, @Nullable Issued next, boolean dryRun) {
    this.context = context;
    this.target = target;
    this.client = client;
    this.name = client.name();
    this.next = next;
    this.successor = next == null ? null : next.name();
    this.dryRun = dryRun;
  }

  /** Removes all access. */
  void run(OperatorFolder folder, ConclaveClient session) throws LaunchException, IOException {
    // What the successor has lost since stays lost.
    FormerGrants former =
        next == null ? new FormerGrants(List.of(), List.of()) : FormerGrants.of(folder, next);
    List<String> prefixes =
        client.prefixes().stream().filter(each -> !former.prefixes().contains(each)).toList();
    KeyException keysFailure = null;
    boolean wasUser = false;
    Withdrawal withdrawal = new Withdrawal(target, session, name, successor, dryRun);
    // The known access ends first, because the search of a large tree takes minutes.
    client.paths().stream().filter(withdrawal::at).forEach(this::report);
    try {
      wasUser = deleteUser();
      passOnKeys(prefixes);
    } catch (KeyException e) {
      keysFailure = e;
    }
    Withdrawal.Rest rest = withdrawal.everywhere(this::report);
    if (next != null && !dryRun) {
      folder.recordAccess(
          next,
          lost.stream().filter(each -> !former.paths().contains(each)).toList(),
          keysFailure == null ? prefixes : List.of());
    }
    requireComplete(rest, keysFailure);
    if (lost.isEmpty() && !wasUser) {
      context.print(name + " has no access.");
    }
    if (rest.unreachable() > 0) {
      context.print(
          "%s znodes that %s can't reach still name it. To pass them on, repeat this with --give-to."
              .formatted(rest.unreachable(), name));
    }
  }

  /** Takes back only these subtrees and prefixes. */
  void takeBack(ConclaveClient session, FormerGrants grants) {
    grants.paths().stream()
        .filter(new Withdrawal(target, session, name, null, dryRun)::at)
        .forEach(this::report);
    if (grants.prefixes().isEmpty()) {
      return;
    }
    KeyUsers users = new KeyUsers(KeyClient.of(target));
    for (String prefix : grants.prefixesInForce(users, client)) {
      if (!dryRun) {
        users.takeBack(name, KeyText.prefix(prefix));
      }
      context.print(loses() + "the keys that begin with " + prefix + ".");
    }
  }

  /** Version 0.4.0 has recorded a successor only as another holder of the same grants. */
  void renewSharedGrants(ConclaveClient session, List<Issued> clients) throws LaunchException {
    for (Issued other : dryRun ? List.<Issued>of() : clients) {
      for (String path : other.isRevoked() ? List.<String>of() : other.paths()) {
        if (lost.contains(path)) {
          new SubtreeAccess(session.blocking(), other.name()).grant(path);
        }
      }
    }
  }

  private void passOnKeys(List<String> prefixes) {
    if (successor == null) {
      return;
    }
    KeyUsers users = new KeyUsers(KeyClient.of(target));
    for (String prefix : prefixes) {
      if (!dryRun) {
        users.grant(successor, KeyText.prefix(prefix));
      }
      context.print(loses() + "the keys that begin with " + prefix + " to " + successor + ".");
    }
  }

  private void report(String path) {
    if (!lostSubtrees.atAndAbove(path).isEmpty()) {
      return;
    }
    if (!path.equals(Paths.ROOT)) {
      lostSubtrees.put(path, path);
    }
    lost.add(path);
    context.print(
        loses() + "the subtree " + path + (successor == null ? "." : " to " + successor + "."));
  }

  private String loses() {
    return name + (dryRun ? " would lose " : " has lost ");
  }

  private boolean deleteUser() {
    KeyUsers users = new KeyUsers(KeyClient.of(target));
    Optional<List<String>> roles = users.roles(name);
    if (roles.isPresent()) {
      if (!dryRun) {
        users.delete(name);
      }
      context.print(loses() + "its user of etcd, with the roles " + roles.get() + ".");
    }
    return roles.isPresent();
  }

  private void requireComplete(Withdrawal.Rest rest, @Nullable KeyException keys)
      throws LaunchException {
    if (keys != null) {
      boolean hasNoPort = keys.kind() == KeyException.Kind.INVALID;
      if (!hasNoPort || !client.prefixes().isEmpty()) {
        throw context.failure(keys, name + " may still use keys. Repeat this command.");
      }
      context.warn("The users of etcd weren't checked: " + keys.text());
    }
    if (rest.unread() > 0) {
      throw refused(
          "%s znodes can't be read, and may still name %s. Repeat this as the super user."
              .formatted(rest.unread(), name));
    }
  }
}
