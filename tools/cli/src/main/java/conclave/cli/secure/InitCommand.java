package conclave.cli.secure;

import static conclave.protocol.ShellWords.quoted;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.launch.LaunchException;
import conclave.launch.secure.OperatorFolder;
import conclave.launch.secure.Site;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code conclave init}. */
@Command(
    name = "init",
    header = "Create the files of a secure ensemble",
    description =
        "Writes a folder for each member, admin.profile for the commands, and two certificate authorities (CAs): one for members, one for clients. Every port that gives data or takes changes needs a certificate. Nothing is overwritten.",
    footer = {
      "  conclave init zk1.example.com zk2.example.com zk3.example.com",
      "  conclave init zk1 zk2 zk3 --alt-name zk.example.com --data-dir /var/lib/conclave/data",
      "  conclave init 127.0.0.1 127.0.0.2 127.0.0.3     # on one Linux machine"
    })
public final class InitCommand extends FolderCommand {
  @Parameters(
      arity = "1..*",
      paramLabel = "HOST",
      split = ",",
      description = "The name or address by which members and clients reach a member.")
  List<String> hosts = new ArrayList<>();

  @Option(names = "--client-port", paramLabel = "PORT", description = "Default: 2281.")
  int clientPort = Site.Ports.DEFAULT.client();

  @Option(names = "--etcd-port", paramLabel = "PORT", description = "Default: 2379.")
  int etcdPort = Site.Ports.DEFAULT.etcd();

  @Option(names = "--admin-port", paramLabel = "PORT", description = "Default: 8080.")
  int adminPort = Site.Ports.DEFAULT.admin();

  @Option(names = "--quorum-port", paramLabel = "PORT", description = "Default: 2888.")
  int quorumPort = Site.Ports.DEFAULT.quorum();

  @Option(names = "--election-port", paramLabel = "PORT", description = "Default: 3888.")
  int electionPort = Site.Ports.DEFAULT.election();

  @Mixin ExtrasOptions extras = new ExtrasOptions();
  @Mixin LifetimeOption lifetime = new LifetimeOption();

  @Override
  int run() throws CommandFailure, LaunchException, IOException {
    Site.Ports ports = new Site.Ports(clientPort, quorumPort, electionPort, etcdPort, adminPort);
    List<Site> sites = new ArrayList<>();
    for (String host : hosts) {
      sites.add(Site.of(sites.size() + 1, host, ports));
    }
    Site.Extras shared = extras.over(Site.Extras.NONE);
    OperatorFolder folder = OperatorFolder.create(directory, sites, shared, lifetime.get());
    if (sites.size() % 2 == 0) {
      System.err.printf(
          "%s members survive no more failures than %s. Use an odd number.%n",
          sites.size(), sites.size() - 1);
    }
    print("Copy each member's folder to its host, and start it there:");
    sites.forEach(site ->
        print("  conclave server " + quoted(folder.folderOf(site.name()).resolve("zoo.cfg"))));
    printDataDir(shared.dataDir());
    print("Then check the ensemble, and add an application:");
    print("  conclave status --security --profile " + quoted(folder.profile()));
    print("  conclave cert client kafka --path /kafka" + directoryOption());
    print("Keep these private, and back them up:");
    print("  " + quoted(folder.folderOf("authority")) + " signs all certificates.");
    print("  " + quoted(folder.folderOf("admin")) + " has the administrator's key and password.");
    return ExitCode.DONE;
  }
}
