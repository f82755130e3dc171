package conclave.cli.secure;

import conclave.admin.connection.Target;
import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyException;
import conclave.admin.keys.KeyUsers;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.KeyFailure;
import conclave.cli.common.TargetOptions;
import conclave.client.ConclaveClient;
import conclave.launch.LaunchException;
import conclave.launch.secure.Issued;
import conclave.launch.secure.OperatorFolder;
import conclave.launch.secure.Withdrawal;
import conclave.protocol.Paths;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "revoke",
    header = "Withdraw an application's access",
    description =
        "Removes it from the ACLs, and deletes its user of etcd. That takes effect at once, also for open sessions. The data stays. The certificate can still connect until it expires.",
    footer = {"  conclave cert revoke kafka", "  conclave cert revoke kafka --give-to kafka-2"})
final class CertRevokeCommand extends FolderCommand {
  @Parameters(paramLabel = "NAME", description = "The application.")
  String name = "";

  @Option(
      names = "--give-to",
      paramLabel = "NAME",
      description = "Put this application in its place in all ACLs.")
  @Nullable String successor;

  @Option(names = "--dry-run", description = "Only print what it would lose.")
  boolean dryRun;

  @Mixin TargetOptions connection = new TargetOptions();

  /** The reported subtrees. */
  private final Set<String> lost = new LinkedHashSet<>();

  @Override
  int run() throws CommandFailure, LaunchException, IOException {
    OperatorFolder folder = OperatorFolder.open(directory);
    Issued client = folder.require(name);
    OperatorFolder.requireApplication(client);
    Issued next = successor == null ? null : folder.require(successor);
    if (next != null) {
      OperatorFolder.requireApplication(next);
      if (next.isRevoked() || next.equals(client)) {
        throw new CommandFailure(
            ExitCode.USAGE, "--give-to needs another application, whose access isn't withdrawn.");
      }
    }
    Target target = connection.targetWithProfile(folder.profile());
    Withdrawal.Rest rest;
    KeyException keysFailure = null;
    boolean wasUser = false;
    try (ConclaveClient session = TargetOptions.connect(target)) {
      Withdrawal withdrawal = new Withdrawal(target, session, name, successor, dryRun);
      // The known access ends first, because the search of a large tree takes minutes.
      client.paths().stream().filter(withdrawal::at).forEach(this::report);
      try {
        wasUser = deleteUser(target);
      } catch (KeyException e) {
        keysFailure = e;
      }
      rest = withdrawal.everywhere(this::report);
    }
    if (next != null && !dryRun) {
      folder.recordAccess(next, List.copyOf(lost), List.of());
    }
    requireComplete(client, rest, keysFailure);
    if (!dryRun) {
      folder.revoke(client);
    }
    if (lost.isEmpty() && !wasUser) {
      print(name + " has no access.");
    }
    if (rest.unreachable() > 0) {
      print(
          "%d znodes that %s can't reach still name it. To pass them on, repeat this with --give-to."
              .formatted(rest.unreachable(), name));
    }
    return ExitCode.DONE;
  }

  private void report(String path) {
    for (String above = path; !above.equals(Paths.ROOT); above = Paths.parent(above)) {
      if (lost.contains(above)) {
        return;
      }
    }
    lost.add(path);
    print(loses() + "the subtree " + path + (successor == null ? "." : " to " + successor + "."));
  }

  private String loses() {
    return name + (dryRun ? " would lose " : " has lost ");
  }

  private boolean deleteUser(Target target) {
    KeyUsers users = new KeyUsers(KeyClient.of(target));
    Optional<List<String>> roles = users.roles(name);
    if (roles.isPresent()) {
      if (!dryRun) {
        users.delete(name);
      }
      print(loses() + "its user of etcd, with the roles " + roles.get() + ".");
    }
    return roles.isPresent();
  }

  private void requireComplete(Issued client, Withdrawal.Rest rest, @Nullable KeyException keys)
      throws CommandFailure {
    if (keys != null) {
      boolean hasNoPort = keys.kind() == KeyException.Kind.INVALID;
      if (!hasNoPort || !client.prefixes().isEmpty()) {
        throw KeyFailure.of(keys, name + " may still use keys. Repeat this command.");
      }
      warn("The users of etcd weren't checked: " + keys.text());
    }
    if (rest.unread() > 0) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "%d znodes can't be read, and may still name %s. Repeat this as the super user."
              .formatted(rest.unread(), name));
    }
  }
}
