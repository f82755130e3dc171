package conclave.cli.activity;

import conclave.admin.EnsembleReport;
import conclave.admin.EnsembleSurvey;
import conclave.admin.activity.ActivityClient;
import conclave.admin.activity.Answer;
import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.Target;
import conclave.admin.member.StateQuery;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.DurationOption;
import conclave.cli.common.ExitCode;
import conclave.cli.common.TargetOptions;
import conclave.cli.common.Timeouts;
import conclave.protocol.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the commands that ask all members for their lists. */
public final class MemberOptions {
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

  /** The members, and their state at the first round of the survey. */
  public record Found(EnsembleSurvey survey, EnsembleReport status, ActivityClient client) {}

  /** Finds the other members from the listed ones, as {@code status} does. */
  public Found findAll() throws CommandFailure {
    Target target = checkedTarget();
    EnsembleSurvey survey =
        new EnsembleSurvey(
            new StateQuery(target, Timeouts.positiveMs("--timeout", timeout)),
            (server, found) -> adminPort == 0 ? found : target.withLogin(given(target, server)));
    EnsembleReport status = survey.ask();
    return new Found(survey, status, clientOf(target, ActivityClient.serversIn(status)));
  }

  /** Returns a client for the listed members only. */
  ActivityClient listed() throws CommandFailure {
    Target target = checkedTarget();
    return clientOf(target, target.listed());
  }

  /** Returns the servers and the login. */
  public Target checkedTarget() throws CommandFailure {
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

    return new ActivityClient(
        target,
        servers,
        Timeouts.positiveMs("--timeout", timeout),
        server -> adminPort == 0 ? null : given(target, server));
  }

  private HttpEndpoint given(Target target, HostPort server) {
    return target.endpoint(target.url(new HostPort(server.host(), adminPort)).resolve("/commands"));
  }

  /** Fails unless a member has answered. */
  static void requireAny(List<? extends Answer<?>> answers) throws CommandFailure {
    if (answers.stream().anyMatch(Answer::isGiven)) {
      return;
    }
    boolean isRefused = answers.stream().anyMatch(Answer::isRefused);
    String problems = answers.stream().map(Answer::gap).collect(Collectors.joining("\n"));
    throw new CommandFailure(isRefused ? ExitCode.REFUSED : ExitCode.NO_CONNECTION, problems);
  }
}
