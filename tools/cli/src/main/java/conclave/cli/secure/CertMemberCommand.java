package conclave.cli.secure;

import conclave.admin.MemberChanges;
import conclave.admin.connection.Target;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.TargetOptions;
import conclave.client.ConclaveClient;
import conclave.consensus.members.MemberPlan;
import conclave.launch.LaunchException;
import conclave.launch.secure.Issued;
import conclave.launch.secure.OperatorFolder;
import conclave.launch.secure.Site;
import conclave.protocol.EnsembleMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "member",
    header = "Create the folder of a further member, or of a host for backups",
    description =
        "For a member, the ensemble must run: the folder names its present members. Each of these folders can read all data.",
    footer = {
      "  conclave cert member zk4.example.com",
      "  conclave cert member --backup backup.example.com"
    })
final class CertMemberCommand extends FolderCommand {
  @Parameters(paramLabel = "HOST", description = "Its name or address.")
  String host = "";

  @Option(names = "--id", paramLabel = "N", description = "Default: the highest id plus one.")
  @Nullable Long id;

  @Option(names = "--backup", description = "For \"conclave backup\", which joins as an observer.")
  boolean isBackup;

  @Mixin LifetimeOption lifetime = new LifetimeOption();
  @Mixin TargetOptions connection = new TargetOptions();

  @Override
  int run() throws CommandFailure, LaunchException, IOException {
    OperatorFolder folder = OperatorFolder.open(directory);
    Target target = connection.targetWithProfile(folder.profile());
    if (isBackup) {
      Issued issued = folder.addBackup(Site.host(host), target.servers(), lifetime.get());
      Path home = folder.folderOf(issued.name());
      print("Copy the folder to " + host + ", and run there:");
      print(
          "  conclave backup follow --profile %s --config %s REPOSITORY"
              .formatted(shown(home.resolve("client.profile")), shown(home.resolve("zoo.cfg"))));
      return ExitCode.DONE;
    }
    Site.host(host);
    Map<Long, EnsembleMember> members;
    try (ConclaveClient client = TargetOptions.connect(target)) {
      members = new MemberChanges(client, target, step -> {}).config().members();
    }
    long issued = folder.issued().stream().mapToLong(Issued::serverId).max().orElse(0);
    long chosen = id == null ? Math.max(issued, Collections.max(members.keySet())) + 1 : id;
    if (chosen < 1 || chosen > 254 || members.containsKey(chosen)) {
      throw new CommandFailure(
          ExitCode.USAGE, "Choose an --id from 1 to 254, other than " + members.keySet() + ".");
    }
    Site site = Site.of(chosen, host, folder.ports());
    List<String> present =
        members.values().stream()
            .map(member -> MemberPlan.line(member).substring("server.".length()))
            .toList();
    folder.addMember(site, present, lifetime.get());
    print("Copy the folder to its host, and start it there:");
    print("  conclave server " + shown(folder.folderOf(site.name()).resolve("zoo.cfg")));
    print("Then add it, or use \"member replace ID\" in place of \"member add\":");
    print(
        "  conclave member add --profile %s %s"
            .formatted(shown(folder.profile()), shown(site.line())));
    print(
        "Afterwards add %s to the servers of your profiles and applications."
            .formatted(site.clientAddress()));
    return ExitCode.DONE;
  }
}
