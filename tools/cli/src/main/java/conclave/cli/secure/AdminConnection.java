package conclave.cli.secure;

import conclave.admin.connection.Target;
import conclave.admin.keys.KeyException;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.DurationOption;
import conclave.cli.common.KeyFailure;
import conclave.cli.common.TargetOptions;
import conclave.cli.common.Timeouts;
import conclave.client.ConclaveClient;
import conclave.launch.LaunchException;
import conclave.launch.secure.CommandContext;
import conclave.launch.secure.OperatorFolder;
import conclave.protocol.HostPort;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options with which the commands of {@code cert} reach the ensemble. */
final class AdminConnection implements CommandContext {
  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = DurationOption.Millis.class,
      order = 91,
      description =
          "Time limit for each connection to a member; a bare number means milliseconds. Default: 10s.")
  Duration timeout = Duration.ofSeconds(10);

  @Mixin TargetOptions options = new TargetOptions();

  @Override
  public Target target(OperatorFolder folder) throws LaunchException {
    return withTimeout(call(() -> options.targetWithProfile(folder.profile())));
  }

  @Override
  public Target asAdministrator(OperatorFolder folder, String servers) throws LaunchException {
    return withTimeout(call(() -> TargetOptions.ofProfile(folder.profile(), servers)));
  }

  @Override
  public boolean namesServers() {
    return options.typedServers() != null;
  }

  @Override
  public List<HostPort> listed(Target target) throws LaunchException {
    return call(() -> TargetOptions.listed(target));
  }

  @Override
  public int timeoutMs() throws LaunchException {
    return call(() -> Timeouts.positiveMs("--timeout", timeout));
  }

  @Override
  public ConclaveClient connect(Target target) throws LaunchException {
    return call(() -> TargetOptions.connect(target));
  }

  @Override
  public LaunchException failure(KeyException cause, String more) {
    return converted(KeyFailure.of(cause, more));
  }

  @Override
  public void print(String line) {
    FolderCommand.print(line);
  }

  @Override
  public void warn(String line) {
    FolderCommand.warn(line);
  }

  private Target withTimeout(Target target) throws LaunchException {
    int timeoutMs = timeoutMs();
    return target.with(client -> client.withConnectTimeoutMs(timeoutMs));
  }

  private interface Action<T> {
    T run() throws CommandFailure;
  }

  private static <T> T call(Action<T> action) throws LaunchException {
    try {
      return action.run();
    } catch (CommandFailure e) {
      throw converted(e);
    }
  }

  private static LaunchException converted(CommandFailure failure) {
    return new LaunchException(failure.exitCode(), failure.text(), failure.getCause());
  }
}
