package conclave.cli.secure;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.DurationOption;
import conclave.cli.common.ExitCode;
import conclave.launch.LaunchException;
import conclave.launch.secure.CurrentMembers;
import conclave.launch.secure.Issued;
import conclave.launch.secure.OperatorFolder;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "renew",
    header = "Replace keys and their certificates",
    description =
        "Copy each new file to its host. A member loads it within two seconds, and keeps its connections. The old certificate stays valid until it expires.",
    footer = {"  conclave cert renew zk1.example.com kafka", "  conclave cert renew --within 30d"})
final class CertRenewCommand extends FolderCommand {
  @Parameters(arity = "0..*", paramLabel = "NAME", description = "As in \"cert list\".")
  List<String> names = new ArrayList<>();

  @Option(names = "--all", description = "Renew all certificates, except those of removed members.")
  boolean all;

  @Option(
      names = "--within",
      paramLabel = "DURATION",
      converter = DurationOption.class,
      description = "Renew those that expire within this time.")
  @Nullable Duration within;

  @Option(names = "--dry-run", description = "Only print which files would be replaced.")
  boolean dryRun;

  @Mixin LifetimeOption lifetime = new LifetimeOption();
  @Mixin AdminConnection connection = new AdminConnection();

  @Override
  int run() throws CommandFailure, LaunchException, IOException {
    if ((names.isEmpty() ? 0 : 1) + (all ? 1 : 0) + (within == null ? 0 : 1) != 1) {
      throw new CommandFailure(ExitCode.USAGE, "Give names, --all or --within.");
    }
    OperatorFolder folder = OperatorFolder.open(directory);
    Instant limit = within == null ? Instant.MAX : Instant.now().plus(within);
    for (String name : names) {
      folder.require(name);
    }
    Predicate<Issued> isDue = each -> !each.isRevoked() && each.expiry().isBefore(limit);
    List<Issued> chosen = List.of();
    if (folder.issued().stream().anyMatch(isDue)) {
      CurrentMembers members = CurrentMembers.ask(folder, connection);
      chosen =
          names.isEmpty()
              ? members.inUse(
                  folder.issued().stream().filter(isDue).toList(),
                  directoryOption(),
                  FolderCommand::warn)
              : members.named(folder, names);
      if (!dryRun) {
        members.record(folder);
      }
    }
    for (Issued old : chosen) {
      String files =
          old.kind() == Issued.Kind.BACKUP
              ? "the keys in " + folder.folderOf(old.name())
              : folder.keyFile(old).toString();
      print(
          dryRun
              ? "Would renew " + files + "."
              : "Renewed %s until %s."
                  .formatted(files, folder.renew(old, lifetime.get()).expiry()));
    }
    if (chosen.isEmpty()) {
      print("No certificate expires that soon.");
    }
    warnOfKept(folder);
    return ExitCode.DONE;
  }
}
