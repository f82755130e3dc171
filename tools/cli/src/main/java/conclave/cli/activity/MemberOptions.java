package conclave.cli.activity;

import conclave.admin.EnsembleReport;
import conclave.admin.activity.ActivityClient;
import conclave.admin.activity.Answer;
import conclave.admin.connection.Target;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.DurationOption;
import conclave.cli.common.ExitCode;
import conclave.cli.common.TargetOptions;
import conclave.cli.common.Timeouts;
import conclave.protocol.HostPort;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the commands that ask all members for their lists. */
final class MemberOptions {
  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = DurationOption.Millis.class,
      order = 100,
      description = "Time limit for each answer; a bare number means milliseconds. Default: 3s.")
  Duration timeout = Duration.ofSeconds(3);

  @Option(
      names = "--admin-port",
      paramLabel = "PORT",
      order = 101,
      description =
          "The AdminServers' port, for example while the client ports are full. Default: ask each member.")
  int adminPort;

  @Mixin TargetOptions connection = new TargetOptions();

  /** The members, and their state. */
  record Found(EnsembleReport status, ActivityClient client) {}

  /** Finds the other members from the listed ones, as {@code status} does. */
  Found findAll() throws CommandFailure {
    Target target = checkedTarget();
    EnsembleReport status = EnsembleReport.ask(target, Timeouts.positiveMs("--timeout", timeout));
    return new Found(status, clientOf(target, ActivityClient.serversIn(status)));
  }

  /** Returns a client for the listed members only. */
  ActivityClient listed() throws CommandFailure {
    Target target = checkedTarget();
    return clientOf(target, target.listed());
  }

  private Target checkedTarget() throws CommandFailure {
    Target target = connection.target();
    if (TargetOptions.listed(target).isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE, "List the servers; this command doesn't look up srv: names.");
    }
    if (adminPort < 0 || adminPort > 65_535) {
      throw new CommandFailure(ExitCode.USAGE, "--admin-port must be a port from 1 to 65535.");
    }
    return target;
  }

  private ActivityClient clientOf(Target target, List<HostPort> servers) throws CommandFailure {
    String scheme = target.options().tls() == null ? "http://" : "https://";
    return new ActivityClient(
        target,
        servers,
        Timeouts.positiveMs("--timeout", timeout),
        server ->
            adminPort == 0
                ? null
                : target.endpoint(
                    URI.create(scheme + new HostPort(server.host(), adminPort) + "/commands")));
  }

  /** Fails unless a member has answered. */
  static void requireAny(List<Answer> answers) throws CommandFailure {
    if (answers.stream().anyMatch(each -> each.problem() == null)) {
      return;
    }
    boolean isRefused =
        answers.stream()
            .anyMatch(each -> String.valueOf(each.problem()).startsWith(ActivityClient.REFUSED));
    String problems =
        answers.stream()
            .map(each -> each.server() + ": " + each.problem() + ".")
            .collect(Collectors.joining("\n"));
    throw new CommandFailure(isRefused ? ExitCode.REFUSED : ExitCode.NO_CONNECTION, problems);
  }
}
