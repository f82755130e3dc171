package conclave.launch.secure;

import conclave.admin.connection.Target;
import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyException;
import conclave.admin.keys.KeyText;
import conclave.admin.keys.KeyUsers;
import conclave.client.ConclaveClient;
import conclave.keyspace.KeyRange;
import conclave.launch.LaunchException;
import conclave.protocol.ShellWords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Gives an application its subtrees and prefixes, and warns of shared ones. Can be repeated. */
public final class AccessGrant {
  private final CommandContext context;
  private final String name;
  private final List<String> paths;
  private final List<String> prefixes;
  private final List<KeyRange> ranges;

  /** Fails if a path or a prefix is invalid. */
  public AccessGrant(CommandContext context, String name, List<String> paths, List<String> prefixes)
      throws LaunchException {
    for (String path : paths) {
      SubtreeAccess.checkPath(path);
    }
    this.ranges = prefixes.stream().map(KeyText::prefix).toList();
    this.context = context;
    this.name = name;
    this.paths = paths;
    this.prefixes = prefixes;
  }

  /** Returns the application's certificate with the access that the folder has recorded. */
  public Issued run(OperatorFolder folder, Issued issued, Target target, String directoryOption)
      throws LaunchException, IOException {
    Issued client = issued;
    if (!paths.isEmpty() || !prefixes.isEmpty()) {
      try (ConclaveClient session = connect(target)) {
        for (String path : paths) {
          for (String open : new SubtreeAccess(session.blocking(), name).grant(path)) {
            context.warn(
                "Every application may change %s, and so replace %s. Close it: setAcl %s world:anyone:r"
                    .formatted(open, path, ShellWords.quoted(open)));
          }
          client = folder.recordAccess(client, List.of(path), List.of());
          List<String> others = new SubtreeAccess(session.blocking(), name).othersAt(path);
          if (!others.isEmpty()) {
            context.warn(
                "%1$s shares %2$s with %3$s. To take that back: conclave cert revoke%4$s %1$s --path %5$s"
                    .formatted(
                        name,
                        path,
                        String.join(", ", others),
                        directoryOption,
                        ShellWords.quoted(path)));
          }
        }
      }
    }
    if (!prefixes.isEmpty()) {
      grantKeys(target);
      client = folder.recordAccess(client, List.of(), prefixes);
      warnOfSharedKeys(folder.issued());
    }
    return client;
  }

  private void grantKeys(Target target) throws LaunchException {
    KeyUsers users = new KeyUsers(KeyClient.of(target));
    try {
      List<String> others = new ArrayList<>(users.roles(name).orElse(List.of()));
      others.remove(KeyUsers.roleOf(name));
      if (!others.isEmpty()) {
        context.warn(
            "%s is a user of etcd already. Its certificate also has the roles %s."
                .formatted(name, String.join(", ", others)));
      }
      ranges.forEach(range -> users.grant(name, range));
      users.enable();
    } catch (KeyException e) {
      throw context.failure(
          e,
          "%s has its certificate%s, but no keys yet. Repeat this command."
              .formatted(name, paths.isEmpty() ? "" : " and its subtrees"));
    }
  }

  private void warnOfSharedKeys(List<Issued> all) {
    for (Issued other : all) {
      if (!other.isRevoked() && !other.name().equals(name)) {
        other.prefixes().stream()
            .filter(
                its -> prefixes.stream().anyMatch(it -> it.startsWith(its) || its.startsWith(it)))
            .forEach(its ->
                context.warn(
                    "%s shares keys with %s, which has %s.".formatted(name, other.name(), its)));
      }
    }
  }

  private ConclaveClient connect(Target target) throws LaunchException {
    try {
      return context.connect(target);
    } catch (LaunchException e) {
      throw new LaunchException(
          e.exitCode(),
          "%s has its certificate, but no access yet. Start the members, and repeat this command.\n%s"
              .formatted(name, e.text().replaceFirst(" Start a server .*", "")),
          e);
    }
  }
}
