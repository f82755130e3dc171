package conclave.launch.etcd;

import conclave.launch.LaunchException;
import conclave.server.ExitCode;
import conclave.server.config.ConfigException;
import conclave.server.config.Environment;
import conclave.server.config.ServerConfig;
import conclave.server.config.Settings;
import conclave.server.config.ZooCfg;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes a server's configuration from etcd's flags, variables and file. */
public final class EtcdStart {
  private static final Map<String, String> LOG_LEVELS =
      Map.of(
          "debug", "DEBUG", "info", "INFO", "warn", "WARN", "error", "ERROR", "panic", "ERROR",
          "fatal", "ERROR");

  private final Arguments arguments;
  private final Map<String, String> variables;
  private final Map<String, String> properties;
  private final MemberDirectory directory;
  private final ConfigLines settings;
  private final Translation translation;

  /**
   * Reads the arguments, and changes nothing.
   *
   * @param properties of the JVM
   */
  public EtcdStart(
      List<String> words, Map<String, String> variables, Map<String, String> properties)
      throws LaunchException {
    this.arguments = Arguments.read(words, variables);
    this.variables = variables;
    this.properties = properties;
    this.directory = MemberDirectory.of(arguments);
    this.settings = new ConfigLines(arguments);
    this.translation = new Translation(arguments, settings);
    requireOneOf("log-level", LOG_LEVELS.keySet());
    requireOneOf("log-format", Set.of("json", "console"));
    requireOneOf("initial-cluster-state", Set.of("new", "existing"));
    settings.set(Settings.ETCD_NAME, arguments.text("name"), "name");
    directory.addTo(settings);
    translation.addBasics();
    arguments.check();
  }

  private void requireOneOf(String flag, Set<String> values) {
    if (!values.contains(arguments.text(flag))) {
      arguments.refuse(flag, "use " + values.stream().sorted().collect(Collectors.joining(", ")));
    }
  }

  /** Logback's name of the level. */
  public String logLevel() {
    return LOG_LEVELS.getOrDefault(arguments.text("log-level"), "INFO");
  }

  public boolean logsJson() {
    return arguments.text("log-format").equals("json");
  }

  public boolean printsConfig() {
    return arguments.isOn("print-config");
  }

  /** What the operator should know about the flags that were read so far. */
  public List<String> warnings() {
    return arguments.warnings().stream().distinct().toList();
  }

  /** Returns the equal {@code zoo.cfg}. Asks no other member, and writes nothing. */
  public String configText() throws LaunchException {
    translation.addRest();
    Place place = directory.storedPlace();
    place = place == null ? InitialCluster.forStart(arguments).newPlace() : place;
    validated(place);
    place.addTo(settings);
    return "# The file myid in dataDir contains " + place.id() + ".\n" + settings.text();
  }

  /** Writes the member's files, and returns its configuration. The first start asks the others. */
  public ServerConfig prepare() throws LaunchException {
    checkNotOfEtcd();
    translation.addRest();
    Place place = directory.storedPlace();
    if (place == null) {
      place = join(arguments.text("initial-cluster-state").equals("existing"));
    } else if (directory.isRemoved(place)) {
      place = rejoin(place.id());
    }
    validated(place);
    write(place);
    try {
      ServerConfig config =
          ZooCfg.load(directory.configFile(), properties, new Environment(variables));
      return config.withWarnings(
          Stream.concat(
                  warnings().stream(), config.warnings().stream().map(settings::inTermsOfFlags))
              .toList());
    } catch (ConfigException e) {
      throw invalid(e);
    }
  }

  private Place join(boolean isExisting) throws LaunchException {
    InitialCluster cluster = InitialCluster.forStart(arguments);
    return new Joining(cluster, isExisting)
        .find(validated(cluster.newPlace()).ensemble().security());
  }

  /** It may have been added again: older members remove a learner for a moment to promote it. */
  private Place rejoin(long id) throws LaunchException {
    String removed =
        "This member has been removed from its ensemble. To add it again, run \"etcdctl member add\" and delete %s."
            .formatted(directory.path());
    try {
      Place found = join(true);
      if (found.id() == id) {
        return found;
      }
    } catch (LaunchException e) {
      throw new LaunchException(ExitCode.DATA_DIRECTORY, removed + "\n" + e.text(), e);
    }
    throw new LaunchException(ExitCode.DATA_DIRECTORY, removed);
  }

  /** A member of a new ensemble, whose data a restore writes. */
  public interface RestoredMember {
    ServerConfig config();

    /** Is the same for all members, and differs for other members or another token. */
    String ensemble();

    /** Creates the directories. */
    void begin() throws LaunchException;

    /** Writes the member's files, after its data. A start refuses the data without them. */
    void finish() throws LaunchException;
  }

  /** Checks the flags for a restore, and changes nothing. */
  public RestoredMember forRestore() throws LaunchException {
    checkNotOfEtcd();
    directory.storedPlace();
    Place place = InitialCluster.read(arguments).newPlace();
    ServerConfig config = validated(place);
    return new RestoredMember() {
      @Override
      public ServerConfig config() {
        return config;
      }

      @Override
      public String ensemble() {
        return place.clusterToken() + place.members();
      }

      @Override
      public void begin() throws LaunchException {
        directory.create();
      }

      @Override
      public void finish() throws LaunchException {
        write(place);
      }
    };
  }

  private void checkNotOfEtcd() throws LaunchException {
    List<String> flags = new ArrayList<>(List.of("--data-dir=" + directory.path()));
    Stream.of(
            "wal-dir",
            "name",
            "initial-cluster",
            "initial-cluster-token",
            "initial-advertise-peer-urls")
        .filter(arguments::isGiven)
        .forEach(flag -> flags.add("--" + flag + "=" + arguments.text(flag)));
    directory.checkNotOfEtcd(flags);
  }

  /** Checks the settings as a server would, before they are written. */
  private ServerConfig validated(Place place) throws LaunchException {
    arguments.check();
    Map<String, String> all = settings.values();
    all.putAll(place.members());
    all.computeIfPresent(
        Settings.DYNAMIC_CONFIG_FILE.name(),
        (key, name) -> directory.path().resolve(name).toString());
    try {
      return ZooCfg.withoutFile(all, properties, new Environment(variables).withId(place.id()));
    } catch (ConfigException e) {
      throw invalid(e);
    }
  }

  private void write(Place place) throws LaunchException {
    place.addTo(settings);
    directory.write(place.id(), settings);
  }

  private LaunchException invalid(ConfigException e) {
    return new LaunchException(
        ExitCode.BAD_INVOCATION,
        e.problems().stream().map(settings::inTermsOfFlags).collect(Collectors.joining("\n")),
        e);
  }
}
