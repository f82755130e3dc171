package conclave.cli.secure;

import conclave.admin.connection.Target;
import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyUsers;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.TargetOptions;
import conclave.client.ConclaveClient;
import conclave.launch.LaunchException;
import conclave.launch.secure.Issued;
import conclave.launch.secure.OperatorFolder;
import conclave.launch.secure.SubtreeAccess;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "revoke",
    header = "Withdraw an application's access",
    description =
        "It takes effect at once, also for open sessions. The data stays; give it to an application with another name by \"cert client\". The certificate can still connect until it expires.",
    footer = "  conclave cert revoke kafka")
final class CertRevokeCommand extends FolderCommand {
  @Parameters(paramLabel = "NAME", description = "The application.")
  String name = "";

  @Option(names = "--dry-run", description = "Only print what it would lose.")
  boolean dryRun;

  @Mixin TargetOptions connection = new TargetOptions();

  @Override
  int run() throws CommandFailure, LaunchException, IOException {
    OperatorFolder folder = OperatorFolder.open(directory);
    Issued client = folder.require(name);
    OperatorFolder.requireApplication(client);
    if (!dryRun) {
      Target target = connection.targetWithProfile(folder.profile());
      try (ConclaveClient session = TargetOptions.connect(target)) {
        client.paths().forEach(new SubtreeAccess(session.blocking(), name)::withdraw);
      }
      if (!client.prefixes().isEmpty()) {
        new KeyUsers(KeyClient.of(target)).delete(name);
      }
      folder.revoke(client);
    }
    String verb = name + (dryRun ? " would lose " : " has lost ");
    client.paths().forEach(path -> print(verb + "the subtree " + path + "."));
    client.prefixes().forEach(prefix -> print(verb + "the keys that begin with " + prefix + "."));
    return ExitCode.DONE;
  }
}
