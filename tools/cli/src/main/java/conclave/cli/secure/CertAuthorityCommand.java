package conclave.cli.secure;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.launch.LaunchException;
import conclave.launch.secure.AuthorityChange;
import conclave.launch.secure.AuthorityStep;
import conclave.launch.secure.CurrentMembers;
import conclave.launch.secure.Issued;
import conclave.launch.secure.OperatorFolder;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "authority",
    header = "Replace both CAs, step by step and without downtime",
    description =
        "Each step writes files that you copy to their hosts, and is refused until the previous step's files are in use. A step may be repeated. Without a step, the command lists the members and clients that aren't ready for the next one, and exits with 1 if there are any.",
    footer = {"  conclave cert authority trust", "  conclave cert authority"})
final class CertAuthorityCommand extends FolderCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "STEP",
      description = "In this order: trust, clients, members, finish.")
  @Nullable String word;

  @Option(
      names = "--force",
      description =
          "Take the step although members or clients aren't ready. They may lose their connection.")
  boolean isForced;

  @Option(names = "--dry-run", description = "Only check whether the step can be taken.")
  boolean dryRun;

  @Mixin LifetimeOption lifetime = new LifetimeOption();
  @Mixin AdminConnection connection = new AdminConnection();

  @Override
  int run() throws CommandFailure, LaunchException, IOException {
    AuthorityStep wanted = word == null ? null : step(word);
    OperatorFolder folder = OperatorFolder.open(directory);
    AuthorityChange change = folder.authorityChange();
    if (folder.description().sites().isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "This needs the directory of \"conclave init\". This one has issued no member's certificate.");
    }
    if (wanted != null) {
      change.requireInOrder(wanted);
    }
    CurrentMembers members = CurrentMembers.ask(folder, connection);
    List<Issued> holders = members.inUse(folder.issued(), directoryOption(), FolderCommand::warn);
    Optional<AuthorityStep> latest = change.step();
    if (wanted == null) {
      return report(folder, members) ? ExitCode.DONE : ExitCode.REFUSED;
    }
    if (latest.isPresent() && latest.orElseThrow() != wanted) {
      List<String> obstacles = change.obstacles(latest.orElseThrow(), folder, members, connection);
      if (!obstacles.isEmpty()) {
        warn("Not ready for the step \"%s\":".formatted(wanted.word()));
        obstacles.forEach(each -> warn("  " + each));
        if (!isForced) {
          throw new CommandFailure(
              ExitCode.REFUSED,
              "Nothing was written. Repeat this when they are ready, or add --force.");
        }
      }
    }
    if (dryRun) {
      print("Would take the step \"%s\".".formatted(wanted.word()));
      return ExitCode.DONE;
    }
    members.record(folder);
    change.take(wanted, holders, lifetime.get());
    printWritten(folder);
    print(instruction(wanted));
    report(folder, members);
    return ExitCode.DONE;
  }

  private static AuthorityStep step(String word) throws CommandFailure {
    return Stream.of(AuthorityStep.values())
        .filter(step -> step.word().equals(word))
        .findFirst()
        .orElseThrow(() ->
            new CommandFailure(
                ExitCode.USAGE, "The steps are trust, clients, members and finish."));
  }

  private static String instruction(AuthorityStep step) {
    return switch (step) {
      case TRUST ->
          "Copy members-ca.pem and clients-ca.pem to each member. It loads them without a restart.";
      case CLIENTS ->
          "Give each client and backup all .pem files of its folder together, and restart it.";
      case MEMBERS -> "Copy member.pem to each member. It loads the file without a restart.";
      case FINISH ->
          "Copy the -ca.pem files to each member, client and backup. If an old key was stolen, also restart the members one by one, because connections outlast their CA.";
    };
  }

  /** Prints what is missing for the next step, and returns whether nothing is. */
  private boolean report(OperatorFolder folder, CurrentMembers members)
      throws LaunchException, IOException {
    AuthorityChange change = folder.authorityChange();
    String command = "conclave cert authority " + change.due().word() + directoryOption();
    AuthorityStep latest = change.step().orElse(null);
    if (latest == null) {
      print("No change of the CAs has begun. To begin one, run: " + command);
      return true;
    }
    if (latest == change.due()) {
      print("The latest step was interrupted. Repeat it: " + command);
      return false;
    }
    List<String> obstacles = change.obstacles(latest, folder, members, connection);
    boolean isLast = latest == AuthorityStep.FINISH;
    if (obstacles.isEmpty()) {
      print(isLast ? "All members trust only the new CAs." : "Ready for the next step: " + command);
    } else {
      print(
          isLast
              ? "The change isn't complete:"
              : "Not ready for the step \"%s\":".formatted(change.due().word()));
      obstacles.forEach(each -> print("  " + each));
      print("To check again, run: conclave cert authority" + directoryOption());
    }
    return obstacles.isEmpty();
  }
}
