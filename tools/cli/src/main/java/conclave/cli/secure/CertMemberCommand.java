package conclave.cli.secure;

import static conclave.protocol.ShellWords.quoted;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.launch.LaunchException;
import conclave.launch.secure.CurrentMembers;
import conclave.launch.secure.EnsembleDescription;
import conclave.launch.secure.Issued;
import conclave.launch.secure.OperatorFolder;
import conclave.launch.secure.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "member",
    header = "Write the folder of a member, or of a host for backups",
    description =
        "The folder names the present members: those of the ensemble if it answers, and else those that this directory knows. A known host keeps its id. Data and edited files stay. Each of these folders can read all data.",
    footer = {
      "  conclave cert member zk4.example.com",
      "  conclave cert member zk2.example.org --id 2     # a renamed host",
      "  conclave cert member --restore zk5.example.com zk6.example.com zk7.example.com",
      "  conclave cert member --backup backup.example.com"
    })
final class CertMemberCommand extends FolderCommand {
  @Parameters(
      arity = "1..*",
      paramLabel = "HOST",
      description = "Its name or address. Several need --restore.")
  List<String> hosts = new ArrayList<>();

  @Option(
      names = "--id",
      paramLabel = "N",
      description =
          "With a member's id, the host takes that member's place. Default: the highest id plus one.")
  @Nullable Long id;

  @Option(
      names = "--restore",
      description = "For a restore: these hosts are all members from now on. Doesn't connect.")
  boolean isRestore;

  @Option(names = "--backup", description = "For \"conclave backup\", which joins as an observer.")
  boolean isBackup;

  @Mixin ExtrasOptions extras = new ExtrasOptions();
  @Mixin LifetimeOption lifetime = new LifetimeOption();
  @Mixin AdminConnection connection = new AdminConnection();

  @Override
  int run() throws CommandFailure, LaunchException, IOException {
    List<String> names = new ArrayList<>();
    for (String host : hosts) {
      names.add(Site.host(host));
    }
    require(isRestore || names.size() == 1, "Give one host, or --restore.");
    require(names.stream().distinct().count() == names.size(), "A host is named twice.");
    require(id == null || names.size() == 1, "--id needs a single host.");
    require(
        !isBackup || !isRestore && !extras.isGiven(),
        "--backup excludes --restore, --alt-name and --data-dir.");
    OperatorFolder folder = OperatorFolder.open(directory);
    if (isRestore) {
      writeForRestore(folder, names);
    } else if (isBackup) {
      writeBackup(folder, names.get(0));
    } else {
      writeMember(folder, names.get(0));
    }
    warnOfKept(folder);
    CurrentMembers.warnOfRemoved(folder, directoryOption(), FolderCommand::warn);
    return ExitCode.DONE;
  }

  private static void require(boolean condition, String otherwise) throws CommandFailure {
    if (!condition) {
      throw new CommandFailure(ExitCode.USAGE, otherwise);
    }
  }

  private void writeBackup(OperatorFolder folder, String host)
      throws CommandFailure, LaunchException, IOException {
    CurrentMembers members = CurrentMembers.ask(folder, connection);
    members.record(folder);
    Issued issued = folder.addBackup(host, members.servers(), lifetime.get());
    Path home = folder.folderOf(issued.name());
    print("Copy the folder to " + host + ", and run there:");
    print(
        "  conclave backup follow --profile %s --config %s REPOSITORY"
            .formatted(quoted(home.resolve("client.profile")), quoted(home.resolve("zoo.cfg"))));
  }

  private Site siteFor(String host, EnsembleDescription ensemble)
      throws CommandFailure, LaunchException {
    Site site = ensemble.siteFor(host, id);
    return site.with(extras.over(site.extras()));
  }

  private void writeMember(OperatorFolder folder, String host)
      throws CommandFailure, LaunchException, IOException {
    EnsembleDescription ensemble = CurrentMembers.ask(folder, connection).ensemble();
    Site site = siteFor(host, ensemble);
    folder.writeMembers(ensemble.with(site), List.of(site), lifetime.get());
    Optional<Site> holder = ensemble.memberWith(site.id());
    boolean isMember = holder.filter(each -> each.name().equals(host)).isPresent();
    if (isMember) {
      printWritten(folder);
      print("%s is server %s already, so it needs no \"member add\".".formatted(host, site.id()));
    } else {
      holder.ifPresent(old ->
          print("%s takes the place of %s. Stop that server first.".formatted(host, old.name())));
    }
    print("Copy the folder to its host, and start it there:");
    print("  conclave server " + config(folder, site));
    printDataDir(site.completedBy(ensemble.shared()).extras().dataDir());
    if (!isMember) {
      print(
          holder.isPresent()
              ? "Then change the member's address:"
              : "Then add it, or use \"member replace ID\" in place of \"member add\":");
      print(
          "  conclave member %s --profile %s %s%s"
              .formatted(
                  holder.isPresent() ? "replace" : "add",
                  quoted(folder.profile()),
                  holder.isPresent() ? site.id() + " " : "",
                  quoted(site.line())));
      print(
          "Afterwards add %s to the servers of your applications, and update the profiles:"
              .formatted(site.clientAddress()));
      print("  conclave cert rewrite --all" + directoryOption());
    }
  }

  private void writeForRestore(OperatorFolder folder, List<String> names)
      throws CommandFailure, LaunchException, IOException {
    EnsembleDescription ensemble = folder.description();
    List<Site> sites = new ArrayList<>();
    for (String host : names) {
      Site site = siteFor(host, ensemble);
      require(
          sites.stream().noneMatch(other -> other.id() == site.id()),
          "%s has the id %s, like another of these hosts. Give it a new one first: conclave cert member %1$s --id N"
              .formatted(host, site.id()));
      sites.add(site);
      ensemble = ensemble.with(site);
    }
    folder.writeMembers(ensemble.withOnly(sites), sites, lifetime.get());
    print(
        "Copy each folder to its host. Restore the first, and the others with the token that it prints:");
    for (Site site : sites) {
      print(
          "  conclave restore REPOSITORY --config %s%s"
              .formatted(config(folder, site), site.equals(sites.get(0)) ? "" : " --token TOKEN"));
    }
    Site.Extras shared = ensemble.shared();
    sites.stream()
        .map(site -> site.completedBy(shared).extras().dataDir())
        .distinct()
        .forEach(FolderCommand::printDataDir);
    print("Then start the servers, update the profiles, and check the ensemble:");
    print("  conclave cert rewrite --all" + directoryOption());
    print("  conclave status --security --profile " + quoted(folder.profile()));
  }

  private static String config(OperatorFolder folder, Site site) {
    return quoted(folder.folderOf(site.name()).resolve("zoo.cfg"));
  }
}
