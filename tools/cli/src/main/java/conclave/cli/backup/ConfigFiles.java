package conclave.cli.backup;

import conclave.backup.repository.Failures;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.server.config.ConfigException;
import conclave.server.config.Environment;
import conclave.server.config.ServerConfig;
import conclave.server.config.ZooCfg;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads a server's configuration for {@code backup}, {@code restore} and {@code recover}. */
public final class ConfigFiles {

  private ConfigFiles() {}

  /** Reads a whole configuration, as its server does. */
  public static ServerConfig load(Path file) throws CommandFailure {
    try {
      return ZooCfg.load(file, systemProperties(), Environment.ofThisProcess());
    } catch (ConfigException e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Reads only the settings for TLS and SASL between servers, so that no dataDir or myid is needed.
   */
  static ServerConfig.QuorumSecurity quorumSecurity(@Nullable Path file) throws CommandFailure {
    try {
      return ZooCfg.quorumSecurity(file, systemProperties(), Environment.ofThisProcess());
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, Failures.reason(e) + ".", e);
    } catch (ConfigException e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
  }

  static Map<String, String> systemProperties() {
    return System.getProperties().stringPropertyNames().stream()
        .collect(Collectors.toMap(name -> name, System::getProperty));
  }
}
