package conclave.cli.secure;

import static conclave.protocol.ShellWords.quoted;

import conclave.admin.connection.Target;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.launch.LaunchException;
import conclave.launch.secure.AccessGrant;
import conclave.launch.secure.CurrentMembers;
import conclave.launch.secure.Issued;
import conclave.launch.secure.OperatorFolder;
import conclave.launch.secure.Site;
import conclave.report.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "client",
    header = "Give an application a certificate, and its subtree or keys",
    description =
        "The ensemble must run. For an existing application, the command keeps the certificate and adds the access. Other applications can't reach the subtree, whatever the ACLs in it are.",
    footer = {
      "  conclave cert client kafka --path /kafka",
      "  conclave cert client patroni --prefix /service/",
      "  conclave cert client prometheus --metrics"
    })
final class CertClientCommand extends FolderCommand {
  @Parameters(paramLabel = "NAME", description = "The application, and its folder.")
  String name = "";

  @Option(names = "--path", paramLabel = "PATH", description = "A subtree. May be repeated.")
  List<String> paths = new ArrayList<>();

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "A prefix of etcd's keys. May be repeated.")
  List<String> prefixes = new ArrayList<>();

  @Option(
      names = "--metrics",
      description = "For Prometheus: the certificate can only read /metrics at the AdminServer.")
  boolean isOnlyForMetrics;

  @Mixin LifetimeOption lifetime = new LifetimeOption();
  @Mixin AdminConnection connection = new AdminConnection();

  @Override
  int run() throws CommandFailure, LaunchException, IOException {
    if (prefixes.contains("")) {
      throw new CommandFailure(ExitCode.USAGE, "--prefix must not be empty.");
    }
    if (isOnlyForMetrics && !(paths.isEmpty() && prefixes.isEmpty())) {
      throw new CommandFailure(ExitCode.USAGE, "--metrics excludes --path and --prefix.");
    }
    AccessGrant grant = new AccessGrant(connection, name, paths, prefixes);
    OperatorFolder folder = OperatorFolder.open(directory);
    Target given = connection.target(folder);
    CurrentMembers members = CurrentMembers.ask(folder, connection);
    Target target = members.at(given);
    members.record(folder);
    Issued client = folder.addClient(name, isOnlyForMetrics, target.servers(), lifetime.get());
    warnOfKept(folder);
    CurrentMembers.warnOfRemoved(folder, directoryOption(), FolderCommand::warn);
    client = grant.run(folder, client, target, directoryOption());
    explain(folder, client, target, members.ensemble().present());
    return ExitCode.DONE;
  }

  private static void explainScraping(List<Site> members, Path trust, Path key) {
    print("");
    print("In prometheus.yml:");
    """
    scrape_configs:
      - job_name: conclave
        scheme: https
        tls_config:
          ca_file: %s
          cert_file: %s
          key_file: %2$s
        static_configs:
          - targets: %s
    """
        .formatted(
            Json.line(trust.toString()),
            Json.line(key.toString()),
            Json.line(members.stream().map(site -> site.adminAddress().toString()).toList()))
        .lines()
        .forEach(FolderCommand::print);
  }

  private void explain(OperatorFolder folder, Issued client, Target target, List<Site> members) {
    Path home = folder.folderOf(name).toAbsolutePath().normalize();
    Path key = folder.keyFile(client).toAbsolutePath().normalize();
    Path trust = folder.trustFile(client).toAbsolutePath().normalize();
    print(
        (Files.exists(key)
                ? "Give the folder %s to %s. If you move it, change these paths."
                : "The folder %s has been moved, and %s keeps its certificate. Change these paths.")
            .formatted(quoted(home), name));
    if (isOnlyForMetrics) {
      explainScraping(members, trust, key);
    } else if (!client.paths().isEmpty() || client.prefixes().isEmpty()) {
      String top = client.paths().isEmpty() ? "/" : client.paths().get(0);
      // With several subtrees, no chroot covers them all.
      String chrooted = target.servers() + (client.paths().size() == 1 ? top : "");
      print("");
      print(
          client.paths().isEmpty()
              ? """
              It has only what ACLs give to x509:CN=%s, and what etcd's user %1$s may do, if one exists. \
              For more, make it a login of a tenant, or repeat this command with --path or --prefix.\
              """
                  .formatted(name)
              : "Subtrees: " + String.join(", ", client.paths()));
      print("ZooKeeper's Java client, with the connection string " + chrooted + ":");
      print(
          "  new ZKClientConfig(new File("
              + Json.line(home.resolve("client.properties").toString())
              + "))");
      if (!client.paths().isEmpty()) {
        print("Kafka, in server.properties:");
        folder.kafkaSettings(client, target.servers() + top).forEach(line -> print("  " + line));
      }
      print("kazoo:");
      print(
          "  KazooClient(%s, use_ssl=True, ca=%s, certfile=%s, keyfile=%3$s)"
              .formatted(
                  Json.line(chrooted), Json.line(trust.toString()), Json.line(key.toString())));
      print("Conclave's Java client:");
      print("  ConclaveClient.builder(" + Json.line(chrooted) + ")");
      print(
          "      .tls(Path.of(%s), Path.of(%s))"
              .formatted(Json.line(trust.toString()), Json.line(key.toString())));
      print("      .connectBlocking()");
      print("Conclave:");
      print(
          "  conclave ls --profile %s %s"
              .formatted(quoted(home.resolve("client.profile")), quoted(top)));
    }
    boolean isForATenant =
        !isOnlyForMetrics && client.paths().isEmpty() && client.prefixes().isEmpty();
    if (!prefixes.isEmpty() || isForATenant && !target.etcdPorts().isEmpty()) {
      String endpoints =
          target.etcdPorts().stream()
              .map(Object::toString)
              .sorted()
              .collect(Collectors.joining(","));
      print("");
      if (!isForATenant) {
        print("Keys that begin with: " + String.join(", ", client.prefixes()));
      }
      print("etcdctl:");
      print(
          "  etcdctl --endpoints=%s --cacert=%s --cert=%s --key=%3$s get --prefix %s"
              .formatted(
                  quoted(endpoints),
                  quoted(trust),
                  quoted(key),
                  isForATenant ? "PREFIX" : quoted(client.prefixes().get(0))));
    }
  }
}
