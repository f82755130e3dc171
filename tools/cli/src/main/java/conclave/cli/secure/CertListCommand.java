package conclave.cli.secure;

import conclave.cli.common.ExitCode;
import conclave.launch.LaunchException;
import conclave.launch.secure.CurrentMembers;
import conclave.launch.secure.Issued;
import conclave.launch.secure.OperatorFolder;
import conclave.report.json.Json;
import java.io.IOException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "list",
    header = "List the certificates, their expiry and their access",
    description = "\"conclave status --security\" shows the certificates that the members use.",
    footer = "  conclave cert list")
final class CertListCommand extends FolderCommand {
  @Option(names = "--json", description = "Print one JSON object for each certificate.")
  boolean json;

  @Override
  int run() throws LaunchException, IOException {
    OperatorFolder folder = OperatorFolder.open(directory);
    List<Issued> all = folder.issued();
    if (json) {
      all.forEach(each -> print(Json.line(fields(each))));
      return ExitCode.DONE;
    }
    int width = all.stream().mapToInt(each -> each.name().length()).max().orElse(4);
    String row = "%-" + width + "s  %-7s %-11s %s";
    print(row.formatted("NAME", "KIND", "EXPIRES", "ACCESS"));
    all.forEach(
        each -> print(row.formatted(each.name(), kind(each), day(each.expiry()), access(each))));
    print("The CAs expire on " + day(folder.authorityExpiry()) + ".");
    CurrentMembers.warnOfRemoved(folder, directoryOption(), FolderCommand::warn);
    return ExitCode.DONE;
  }

  private record Row(
      String name,
      String kind,
      List<String> hosts,
      String expires,
      List<String> paths,
      List<String> prefixes,
      boolean revoked,
      boolean metrics) {}

  private static Row fields(Issued issued) {
    return new Row(
        issued.name(),
        kind(issued),
        issued.hosts(),
        issued.expiry().toString(),
        issued.paths(),
        issued.prefixes(),
        issued.isRevoked(),
        issued.isOnlyForMetrics());
  }

  private static String kind(Issued issued) {
    return issued.kind().name().toLowerCase(Locale.ROOT);
  }

  private static LocalDate day(Instant time) {
    return LocalDate.ofInstant(time, ZoneOffset.UTC);
  }

  private static String access(Issued issued) {
    if (issued.isRevoked()) {
      return "withdrawn";
    }
    if (issued.expiry().isBefore(Instant.now())) {
      return "EXPIRED";
    }
    if (issued.isOnlyForMetrics()) {
      return "metrics";
    }
    String granted =
        Stream.concat(issued.paths().stream(), issued.prefixes().stream().map(key -> "keys " + key))
            .collect(Collectors.joining(", "));
    boolean hasAll = issued.kind() != Issued.Kind.CLIENT || issued.name().equals("admin");
    return hasAll ? "all data" : granted.isEmpty() ? "as in ACLs and tenants" : granted;
  }
}
