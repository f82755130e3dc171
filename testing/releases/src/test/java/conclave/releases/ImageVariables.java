package conclave.releases;

import conclave.harness.Command;
import conclave.harness.Directories;
import conclave.launch.LaunchException;
import conclave.launch.container.ContainerSetup;
import conclave.server.config.Environment;
import conclave.server.config.ServerConfig;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The variables of the image, and their effects. A subject is a profile alone, for its defaults, or
 * with one more variable: {@code bitnami ZOO_TICK_TIME=7}.
 */
final class ImageVariables implements Surface {
  private static final Path SCRIPT = Release.PROJECT.resolve("deploy/image/run.sh");
  private static final String OF_SCRIPT = "run.sh";

  /**
   * The variables that select an image, and let its other variables take effect. A profile changes
   * only by an upgrade step of the changelog.
   */
  private static final Map<String, String> PROFILES =
      Map.of(
          "official",
          "",
          "confluent",
          "ZOOKEEPER_CLIENT_PORT=2181",
          "pod",
          "HOSTNAME=zk-1 CONCLAVE_REPLICAS=3 CONCLAVE_DOMAIN=zk.invalid",
          "bitnami",
          """
          ALLOW_ANONYMOUS_LOGIN=yes ZOO_ENABLE_AUTH=yes ZOO_SERVER_USERS=a ZOO_SERVER_PASSWORDS=b
          ZOO_CLIENT_USER=a ZOO_ENABLE_QUORUM_AUTH=yes ZOO_QUORUM_SERVER_USERS=c
          ZOO_QUORUM_SERVER_PASSWORDS=d ZOO_QUORUM_LEARNER_USER=c ZOO_TLS_CLIENT_ENABLE=yes
          ZOO_TLS_CLIENT_KEYSTORE_FILE=/a.jks ZOO_TLS_CLIENT_TRUSTSTORE_FILE=/d.jks
          ZOO_TLS_QUORUM_ENABLE=yes
          ZOO_TLS_QUORUM_KEYSTORE_FILE=/b.jks ZOO_TLS_QUORUM_TRUSTSTORE_FILE=/c.jks
          """);

  /** The first of these that has an effect is recorded. */
  private static final List<String> VALUES =
      List.of("7", "70000", "true", "false", "want", "PEM", "x.jks", "participant");

  /** Variables with a syntax of their own, and examples of those whose names contain a setting. */
  private static final List<String> EXAMPLES =
      List.of(
          "official ZOO_SERVERS=server.1=a:1:2;2181 server.2=b:1:2;2181",
          "official ZOO_CFG_EXTRA=snapCount=7 maxCnxns=8",
          "official ZOO_PORT=7",
          "official CONCLAVE_TICK_TIME=7",
          "official CONCLAVE_MY_ID=7",
          "official CONCLAVE_SUPER_PASSWORD_FILE=src/test/resources/failover.secret",
          "bitnami ZOO_SERVERS=a:1:2,b:1:2::5",
          "bitnami ZOO_CFG_autopurge_purgeInterval=7",
          "confluent ZOOKEEPER_SERVERS=a:1:2;b:1:2",
          "confluent ZOOKEEPER_AUTOPURGE_PURGE_INTERVAL=7");

  @Override
  public String fileName() {
    return "variables.txt";
  }

  @Override
  public Set<String> candidates() throws Exception {
    Set<String> subjects = new TreeSet<>(EXAMPLES);
    for (String profile : PROFILES.keySet()) {
      subjects.add(profile);
      for (String name : namesRead(profile)) {
        for (String value : VALUES) {
          String subject = profile + " " + name + "=" + value;
          if (!name.endsWith("_SERVERS") && !observe(Set.of(subject)).isEmpty()) {
            subjects.add(subject);
            break;
          }
        }
      }
    }
    Pattern.compile("\\$\\{([A-Z]\\w+)")
        .matcher(Files.readString(SCRIPT))
        .results()
        .forEach(name -> subjects.add(OF_SCRIPT + " " + name.group(1) + "=7"));
    return subjects;
  }

  /** Many names are composed at run time. */
  private static List<String> namesRead(String profile) throws Exception {
    Path root = Files.createTempDirectory("image");
    try {
      ContainerSetup setup =
          new ContainerSetup(root, new Environment(variables(profile)), Map.of());
      setup.prepare();
      return ((Set<?>) field(field(setup, "variables"), "read"))
          .stream().map(String::valueOf).toList();
    } finally {
      Directories.delete(root);
    }
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  @Override
  public Facts observe(Set<String> subjects) throws Exception {
    Facts facts = new Facts();
    Map<String, Set<String>> defaults = new HashMap<>();
    for (String subject : subjects) {
      String profile = subject.split(" ")[0];
      if (!defaults.containsKey(profile)) {
        defaults.put(profile, effects(profile));
      }
      Set<String> effects = effects(subject);
      if (!subject.equals(profile)) {
        effects.removeAll(defaults.get(profile));
      }
      effects.forEach(effect -> facts.add(subject, effect));
    }
    return facts;
  }

  private static Map<String, String> variables(String subject) {
    String[] parts = subject.split(" ", 2);
    return Stream.concat(
            Stream.of(PROFILES.getOrDefault(parts[0], "").split("\\s")), Stream.of(parts).skip(1))
        .filter(variable -> !variable.isEmpty())
        .map(variable -> variable.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (first, last) -> last));
  }

  private static Set<String> effects(String subject) throws IOException, InterruptedException {
    String text =
        subject.startsWith(OF_SCRIPT)
            ? exported(variables(subject))
            : configuration(variables(subject));
    return text.lines()
        .filter(line -> line.contains("="))
        .map(line -> line.strip().replaceFirst("= +", "="))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the variables with which the script would start the server. */
  private static String exported(Map<String, String> variables) throws IOException {
    return Command.of("bash", "-c", "exec() { env; }; . " + SCRIPT)
        .withoutVariables(".*")
        .variables(variables)
        .run()
        .out();
  }

  /** Returns the generated files and the settings that aren't in them; nothing after a refusal. */
  private static String configuration(Map<String, String> variables)
      throws IOException, InterruptedException {
    Path root = Files.createTempDirectory("image");
    try {
      ContainerSetup setup = new ContainerSetup(root, new Environment(variables), Map.of());
      ServerConfig config = setup.prepare();
      String jaas = setup.addedProperties().get("java.security.auth.login.config");
      return String.join(
          "\n",
          Files.readString(config.file()).replace(root.toString(), ""),
          jaas == null ? "" : Files.readString(Path.of(jaas)),
          "myid=" + config.directories().serverId(),
          "tickTime=" + config.timing().tickTimeMs(),
          "superDigest=" + config.security().superDigest());
    } catch (LaunchException refused) {
      return "";
    } finally {
      Directories.delete(root);
    }
  }
}
