package conclave.cli.secure;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.DurationOption;
import conclave.cli.common.ExitCode;
import conclave.launch.secure.OperatorFolder;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The option for the lifetime of new certificates. */
final class LifetimeOption {
  @Option(
      names = "--valid",
      paramLabel = "DURATION",
      converter = DurationOption.class,
      order = 80,
      description = "How long a new certificate is valid. Default: 730d.")
  Duration lifetime = OperatorFolder.DEFAULT_LIFETIME;

  Duration get() throws CommandFailure {
    if (lifetime.toSeconds() < 1) {
      throw new CommandFailure(ExitCode.USAGE, "--valid must be at least 1s.");
    }
    return lifetime;
  }
}
