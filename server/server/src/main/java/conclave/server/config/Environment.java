package conclave.server.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The settings in {@code CONCLAVE_*} variables, which take precedence over file and properties. */
public final class Environment {
  static final String PREFIX = "CONCLAVE_";

  /** The variable with a member's id. */
  public static final String MY_ID = "CONCLAVE_MY_ID";

  /** The variable by which the Debian package's unit names a file outside the data disk. */
  public static final String USED_MARK = "CONCLAVE_USED_MARK";

  /** Variables of the scripts, of other commands and of the image. */
  private static final Pattern RESERVED =
      Pattern.compile(
          "CONCLAVE_(SERVER|PROFILE|ARCHIVE|CALL|USER_LOCALE|COMMAND|ENVIRONMENT|HISTORY|HOME|VERSION|MY_ID|USED_MARK|OUTPUT|SECRET_FILE|LOG_(LEVEL|FORMAT)|REPLICAS|DOMAIN|REVISION|RECOVER|RESTORE|STORE_CA_FILE|SUPER_PASSWORD(_FILE)?)");

  private static final Pattern LINK_NAME =
      Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT_\\d+_(TCP|UDP|SCTP)(_.*)?)");
  private static final Pattern LINK_VALUE = Pattern.compile("(tcp|udp|sctp)://.*");

  /** An environment without variables. */
  public static final Environment NONE = new Environment(Map.of());

  /** A variable that names a setting. */
  record Variable(String name, String value, boolean isOnlyProperty) {}

  private final Map<String, String> all;
  private final Map<String, Variable> settings = new TreeMap<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<UnknownSetting> unknown = new ArrayList<>();
  private long defaultId = ZooCfg.NO_SERVER_ID;
  private long id = ZooCfg.NO_SERVER_ID;

  /**
   * @param variables with the machine's name as {@code HOSTNAME}
   */
  public Environment(Map<String, String> variables) {
    this.all = new TreeMap<>(variables);
    all.entrySet()
        .removeIf(
            each -> each.getValue().isBlank() || isServiceLink(each.getKey(), each.getValue()));
    List<String> ours = all.keySet().stream().filter(Environment::isSetting).toList();
    if (!ours.isEmpty()) {
      SettingNames names = new SettingNames();
      ours.forEach(name -> add(name, names));
    }
  }

  private void add(String name, SettingNames names) {
    String key = names.keyOf(name.substring(PREFIX.length()));
    if (key == null) {
      Setting<?> near = names.nearest(name.substring(PREFIX.length()));
      unknown.add(new UnknownSetting(null, name, near == null ? null : near.variable()));
      warnings.add(
          "The variable "
              + name
              + " names no setting of this server, and is ignored"
              + (near == null ? "" : "; did you mean " + near.variable() + "?"));
      return;
    }
    Variable earlier =
        settings.put(
            key, new Variable(name, all.getOrDefault(name, "").strip(), names.isOnlyProperty(key)));
    if (earlier != null) {
      warnings.add(
          "%s and %s both set %s; the latter applies".formatted(earlier.name(), name, key));
    }
  }

  /** Returns the variables of this process. */
  public static Environment ofThisProcess() {
    return new Environment(System.getenv());
  }

  /** Whether a variable with this name is meant to be a setting. */
  public static boolean isSetting(String name) {
    return name.startsWith(PREFIX) && !RESERVED.matcher(name).matches();
  }

  /** Whether Kubernetes or Docker has set this variable for a service. */
  private static boolean isServiceLink(String name, String value) {
    return LINK_NAME.matcher(name).matches() || LINK_VALUE.matcher(value).matches();
  }

  /** All variables, except blank ones and those for services. */
  public Map<String, String> variables() {
    return Collections.unmodifiableMap(all);
  }

  /** Returns the value for a key of {@code zoo.cfg}, or null. */
  public @Nullable String setting(String key) {
    Variable variable = settings.get(key);
    return variable == null ? null : variable.value();
  }

  /** Whether the variables list the members of an ensemble. */
  public boolean hasMembers() {
    return settings.keySet().stream().anyMatch(key -> key.startsWith("server."));
  }

  /** Returns a copy that leaves these keys alone. */
  public Environment without(Set<String> keys) {
    Environment copy = withDefaultId(defaultId);
    copy.settings.keySet().removeAll(keys);
    return copy;
  }

  /** Returns a copy that sets only the selected keys. */
  public Environment only(Predicate<String> keys) {
    return without(settings.keySet().stream().filter(keys.negate()).collect(Collectors.toSet()));
  }

  /** Returns a copy with another value for a variable that isn't a setting. */
  public Environment with(String name, String value) {
    Environment copy = withDefaultId(defaultId);
    copy.all.put(name, value);
    return copy;
  }

  /** Returns a copy with the id of a server for which no file, variable or host name gives one. */
  public Environment withDefaultId(long id) {
    Environment copy = new Environment(Map.of());
    copy.all.putAll(all);
    copy.warnings.addAll(warnings);
    copy.unknown.addAll(unknown);
    copy.settings.putAll(settings);
    copy.defaultId = id;
    copy.id = this.id;
    return copy;
  }

  /** Returns a copy with the id that the caller is about to write into {@code myid}. */
  public Environment withId(long newId) {
    Environment copy = withDefaultId(defaultId);
    copy.id = newId;
    return copy;
  }

  long id() {
    return id;
  }

  long defaultId() {
    return defaultId;
  }

  Map<String, Variable> settings() {
    return settings;
  }

  List<UnknownSetting> unknown() {
    return unknown;
  }

  List<String> warnings() {
    return warnings;
  }
}
