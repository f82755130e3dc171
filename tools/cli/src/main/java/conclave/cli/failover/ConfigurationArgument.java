package conclave.cli.failover;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.TargetOptions;
import conclave.failover.ConfigException;
import conclave.failover.ConfigFile;
import conclave.failover.FailoverConfig;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The argument and the help option of commands that query all controllers. */
final class ConfigurationArgument {
  @Parameters(
      arity = "1",
      paramLabel = "FILE",
      description = "The configuration of the controllers, in YAML.")
  Path file = Path.of("failover.yaml");

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      order = 1_000,
      description = "Show this help.")
  boolean help;

  @Mixin TargetOptions connection = new TargetOptions();

  FailoverConfig load() throws CommandFailure {
    return FailoverCommand.connectedBy(connection, FailoverCommand.loadAny(file));
  }

  FailoverConfig loadWithoutSecret() throws CommandFailure {
    try {
      return FailoverCommand.connectedBy(connection, ConfigFile.loadWithoutSecret(file));
    } catch (ConfigException e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
  }
}
