package conclave.cli.failover;

import conclave.cli.common.CommandFailure;
import conclave.failover.FailoverConfig;
import java.nio.file.Path;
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
      order = 100,
      description = "Show this help.")
  boolean help;

  FailoverConfig load() throws CommandFailure {
    return FailoverCommand.loadAny(file);
  }
}
