package conclave.releases;

import conclave.server.config.ConfigException;
import conclave.server.config.ServerConfig;
import conclave.server.config.ZooCfg;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** The keys of {@code zoo.cfg} and the system properties, which begin with {@code -D} here. */
final class Settings implements Surface {
  private static final String PROPERTY = "-D";
  private static final String PREFIX = "zookeeper.";
  private static final String MINIMAL = "dataDir=/data\nclientPort=2181\n";

  /** One of these changes any setting, or is refused. */
  private static final List<String> VALUES =
      List.of(
          "7",
          "-7",
          "700",
          "true",
          "false",
          "yes",
          "no",
          "gz",
          "org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
          Deployment.PROMETHEUS);

  /** Examples of the keys that end with a number or a name. */
  private static final List<String> NUMBERED =
      List.of("server.1", "group.1", "weight.1", "authProvider.1", "superUser", "superUser.1");

  @Override
  public String fileName() {
    return "settings.txt";
  }

  @Override
  public Set<String> candidates() throws IOException, ConfigException {
    // Every key that begins with group or weight is taken for a numbered one.
    Set<String> keys =
        ClassFiles.constants("conclave.server.config", "(?!group|weight)\\w[\\w.-]*\\w");
    keys.addAll(NUMBERED);
    Set<String> names = new TreeSet<>(keys);
    keys.forEach(key -> names.add(PROPERTY + PREFIX + key));
    for (String property : propertiesRead()) {
      names.add(PROPERTY + property);
      names.add(property.replace(PREFIX, ""));
    }
    return names;
  }

  /** Finds the names that are composed at run time, such as those of key stores. */
  private static Set<String> propertiesRead() throws ConfigException {
    Set<String> names = new TreeSet<>();
    ZooCfg.parse(
        MINIMAL,
        new HashMap<>() {
          private static final long serialVersionUID = 1L;

          @Override
          public String get(Object name) {
            names.add((String) name);
            return null;
          }
        });
    return names;
  }

  @Override
  public Facts observe(Set<String> names) throws ConfigException {
    Facts facts = new Facts();
    Set<String> read = propertiesRead();
    for (String name : names) {
      if (name.startsWith(PROPERTY)) {
        String property = name.substring(PROPERTY.length());
        if (read.contains(property)) {
          facts.add(name, "is known");
        }
        if (hasEffect(value -> outcome(MINIMAL, Map.of(property, value)))) {
          facts.add(name, "has an effect");
        }
      } else if (isKnown(name)) {
        facts.add(name, "is known");
        if (hasEffect(value -> outcome(MINIMAL + name + "=" + value + "\n", Map.of()))) {
          facts.add(name, "has an effect");
        }
      }
    }
    return facts;
  }

  private static boolean isKnown(String key) {
    try {
      return ZooCfg.parse(MINIMAL + key + "=7\n", Map.of()).extraProperties().isEmpty();
    } catch (ConfigException e) {
      return true;
    }
  }

  private static boolean hasEffect(Function<String, String> outcomeOfValue) {
    String unchanged = outcome(MINIMAL, Map.of());
    return VALUES.stream().map(outcomeOfValue).anyMatch(outcome -> !outcome.equals(unchanged));
  }

  /** The configuration as text, without its warnings. */
  private static String outcome(String file, Map<String, String> properties) {
    try {
      ServerConfig config = ZooCfg.parse(file, properties);
      return config.toString().replace(config.warnings().toString(), "[]");
    } catch (ConfigException e) {
      return "refused";
    }
  }
}
