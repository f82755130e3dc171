package conclave.cli.secure;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.launch.LaunchException;
import conclave.launch.secure.CurrentMembers;
import conclave.launch.secure.EnsembleDescription;
import conclave.launch.secure.Issued;
import conclave.launch.secure.OperatorFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "rewrite",
    header = "Write folders and profiles again, for the present members",
    description =
        "Writes what is missing or outdated. A key stays unless its certificate has expired or lacks a name. Data stays, and so does an edited file: its new text goes into FILE.new. --alt-name and --data-dir apply to all members, also to later ones.",
    footer = {
      "  conclave cert rewrite --all",
      "  conclave cert rewrite admin kafka",
      "  conclave cert rewrite --all --alt-name zk.example.com"
    })
final class CertRewriteCommand extends FolderCommand {
  @Parameters(arity = "0..*", paramLabel = "NAME", description = "As in \"cert list\".")
  List<String> names = new ArrayList<>();

  @Option(names = "--all", description = "Write all folders, except those of removed members.")
  boolean all;

  @Mixin ExtrasOptions extras = new ExtrasOptions();
  @Mixin LifetimeOption lifetime = new LifetimeOption();
  @Mixin AdminConnection connection = new AdminConnection();

  @Override
  int run() throws CommandFailure, LaunchException, IOException {
    if (names.isEmpty() != all) {
      throw new CommandFailure(ExitCode.USAGE, "Give names or --all.");
    }
    if (extras.isGiven() && !all) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--alt-name and --data-dir need --all. For one member, use \"conclave cert member\".");
    }
    OperatorFolder folder = OperatorFolder.open(directory);
    for (String name : names) {
      OperatorFolder.requireValid(folder.require(name));
    }
    CurrentMembers members = CurrentMembers.ask(folder, connection);

    List<Issued> chosen =
        all
            ? members.inUse(folder.issued(), directoryOption(), FolderCommand::warn)
            : members.named(folder, names);
    EnsembleDescription ensemble =
        members.ensemble().withShared(extras.over(members.ensemble().shared()));
    folder.rewrite(ensemble, chosen, members.servers(), lifetime.get());
    printWritten(folder);
    return ExitCode.DONE;
  }
}
