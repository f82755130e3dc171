package conclave.launch.etcd;

import conclave.launch.LaunchException;
import conclave.server.ExitCode;
import conclave.server.config.ConfigException;
import conclave.server.config.Environment;
import conclave.server.config.ServerConfig;
import conclave.server.config.Settings;
import conclave.server.config.ZooCfg;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Checks, writes and loads a member's {@code zoo.cfg}. Problems name the flags that cause them.
 *
 * @param properties of the JVM
 */
record Configuration(
    Arguments arguments,
    ConfigLines settings,
    MemberDirectory directory,
    Map<String, String> properties,
    Environment environment) {

  /** Checks the settings as a server would, before they are written. */
  ServerConfig validated(Place place) throws LaunchException {
    arguments.check();
    Map<String, String> all = settings.values();
    all.putAll(place.members());
    all.computeIfPresent(
        Settings.DYNAMIC_CONFIG_FILE.name(),
        (key, name) -> directory.home().resolve(name).toString());
    try {
      return ZooCfg.withoutFile(all, properties, environment.withId(place.id()));
    } catch (ConfigException e) {
      throw invalid(e);
    }
  }

  void write(Place place) throws IOException {
    place.addTo(settings);
    directory.create();
    directory.write(place.id(), settings);
  }

  ServerConfig load() throws LaunchException {
    try {
      return ZooCfg.load(directory.configFile(), properties, environment);
    } catch (ConfigException e) {
      throw invalid(e);
    }
  }

  private LaunchException invalid(ConfigException e) {
    return new LaunchException(
        ExitCode.BAD_INVOCATION,
        e.problems().stream().map(settings::inTermsOfFlags).collect(Collectors.joining("\n")),
        e);
  }
}
