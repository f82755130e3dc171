package conclave.launch.container;

import conclave.client.ClientOptions;
import conclave.launch.LaunchException;
import conclave.protocol.HostPort;
import conclave.server.ExitCode;
import conclave.server.Supervisor;
import conclave.server.auth.Identities;
import conclave.server.config.ConfigException;
import conclave.server.config.Environment;
import conclave.server.config.ServerConfig;
import conclave.server.config.Setting;
import conclave.server.config.Settings;
import conclave.server.config.ZooCfg;
import conclave.server.host.FullDisk;
import conclave.server.host.ServerFiles;
import conclave.storage.RealDisk;
import conclave.storage.StorageException;
import conclave.storage.recovery.StartupPurge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares one start of a server in a container: folders, {@code zoo.cfg}, id and users. */
public final class ContainerSetup {
  static final String JAAS_FILE = Settings.JAVA_SECURITY_AUTH_LOGIN_CONFIG.name();

  private static final Logger LOG = LoggerFactory.getLogger(ContainerSetup.class);

  private final Path root;
  private final Environment environment;
  private final Variables variables;
  private final Image image;
  private final DataFolders folders;
  private final Map<String, String> properties;
  private final Map<String, String> addedProperties = new HashMap<>();
  private @Nullable RootOwners owners;
  private @Nullable PodTools tools;
  private Supervisor supervisor = Supervisor.NONE;

  /**
   * @param root the directory that contains {@code conf}, {@code data} and the other folders
   * @param properties the JVM's
   */
  public ContainerSetup(Path root, Environment environment, Map<String, String> properties)
      throws LaunchException {
    this.root = root;
    this.environment = environment;
    this.variables = new Variables(environment.variables());
    this.image = Image.of(variables);
    this.folders = new DataFolders(root);
    this.properties = new HashMap<>(properties);
  }

  /** Writes the files, and returns the server's configuration. */
  public ServerConfig prepare() throws LaunchException, InterruptedException {
    try {
      String id = variables.get(image.idVariable, "");
      addSuperUser();
      Path mounted = mountedFile();
      return mounted == null ? generate(id) : useMounted(mounted, id);
    } catch (ConfigException e) {
      throw new LaunchException(ExitCode.BAD_INVOCATION, String.valueOf(e.getMessage()), e);
    } catch (IOException | StorageException e) {
      throw new LaunchException(
          ExitCode.DATA_DIRECTORY,
          "The container can't be prepared: "
              + e
              + ". Its data folders must be volumes that its user can write to.",
          e);
    }
  }

  /** As {@link #prepare()}. A pod of the chart can then restore, and has a {@link #supervisor}. */
  public ServerConfig prepare(PodTools podTools) throws LaunchException, InterruptedException {
    tools = podTools;
    return prepare();
  }

  /** Returns the supervisor with which the prepared server must run. */
  public Supervisor supervisor() {
    return supervisor;
  }

  /** The system properties that must be set before the server starts. */
  public Map<String, String> addedProperties() {
    return Map.copyOf(addedProperties);
  }

  /**
   * Does the part of a first start that needs the running server, in the background.
   *
   * @param login returns the options with the JVM's SASL login; called only if a session is needed
   */
  public void finishWhenServing(ServerConfig config, Callable<ClientOptions> login) {
    ServerConfig.Listener port = config.ports().client();
    if (owners != null && port != null) {
      String host = port.host();
      owners.assign(
          new HostPort(host == null || host.equals("0.0.0.0") ? "127.0.0.1" : host, port.port())
              .toString(),
          login);
    }
  }

  private @Nullable Path mountedFile() throws LaunchException {
    return Stream.of(variables.get("ZOO_CONF_DIR", "conf"), "opt/bitnami/zookeeper/conf")
        .map(folder -> root.resolve(folder).resolve("zoo.cfg"))
        .filter(Files::exists)
        .findFirst()
        .orElse(null);
  }

  private ServerConfig useMounted(Path file, String id)
      throws LaunchException, ConfigException, IOException {
    reportUnused(file + " takes precedence");
    ServerConfig config = load(file, id);
    checkFolders(config.directories().dataDir(), config.directories().dataLogDir());
    return config;
  }

  private ServerConfig generate(String id)
      throws LaunchException, ConfigException, IOException, InterruptedException {
    Map<String, String> settings = image.settings(variables);
    String jaas = image == Image.BITNAMI ? BitnamiUsers.jaas(variables) : "";
    Mounts mounts = Mounts.below(root);
    Image layout = folders.inUse(image, mounts);
    Path dataDir = folder(settings, Settings.DATA_DIR.name(), "ZOO_DATA_DIR", layout.dataDir);
    Path logDir =
        folder(
            settings,
            Settings.DATA_LOG_DIR.name(),
            "ZOO_DATA_LOG_DIR",
            folders.logDir(layout, dataDir, mounts).toString());
    reportUnused("the variables are read as those of " + image.title);
    checkFolders(dataDir, logDir);
    DataFolders.refuseLostLog(dataDir, logDir);
    addDefaultClientPort(settings);
    try {
      return writeFiles(dataDir, settings, jaas, id);
    } catch (IOException | StorageException e) {
      ServerConfig files = fileSettings(settings);
      Optional<String> advice = FullDisk.advice(files, e);
      if (advice.isEmpty()) {
        throw e;
      }
      if (!new StartupPurge(ServerFiles.options(files), ServerFiles.retainedSnapshots(files))
          .makeRoom(new RealDisk())) {
        throw new LaunchException(
            ExitCode.DATA_DIRECTORY,
            "The container can't be prepared: " + e.getMessage() + ". " + advice.get(),
            e);
      }
      return writeFiles(dataDir, settings, jaas, id);
    }
  }

  /** Returns a configuration with only the folders and the settings for purging. */
  private ServerConfig fileSettings(Map<String, String> settings) throws ConfigException {
    Predicate<String> isForFiles = key -> key.matches("data(Log)?Dir|autopurge\\..*");
    Map<String, String> some = new HashMap<>(settings);
    some.keySet().removeIf(isForFiles.negate());
    some.put(Settings.CLIENT_PORT.name(), "2181");
    return ZooCfg.withoutFile(some, Map.of(), environment.only(isForFiles));
  }

  private ServerConfig writeFiles(
      Path dataDir, Map<String, String> settings, String jaas, String id)
      throws LaunchException, ConfigException, IOException, InterruptedException {
    ConfigFolder folder = new ConfigFolder(dataDir);
    addUsers(folder, jaas, !DataFolders.hasData(dataDir) && (id.isEmpty() || id.equals("1")));
    Pod pod = Pod.of(variables);
    if (pod != null) {
      PodStart start = new PodStart(pod, folder, settings, properties, environment, tools);
      ServerConfig config = start.run(variables.list("CONCLAVE_RESTORE", "\n"));
      supervisor = start.supervisor();
      return config;
    }
    return load(
        folder.writeSettings(
            settings, Boolean.parseBoolean(effective(settings, Settings.RECONFIG_ENABLED.name()))),
        id);
  }

  private @Nullable String effective(Map<String, String> settings, String key) {
    String own = environment.setting(key);
    return own == null ? settings.get(key) : own;
  }

  private Path folder(Map<String, String> settings, String key, String variable, String byDefault)
      throws LaunchException {
    Path folder =
        root.resolve(
            Objects.requireNonNullElse(
                effective(settings, key), variables.get(variable, byDefault)));
    settings.put(key, folder.toString());
    return folder;
  }

  private void checkFolders(Path dataDir, Path logDir) throws LaunchException, IOException {
    DataFolders.requireWritable(dataDir);
    DataFolders.requireWritable(logDir);
    folders.refuseEmptyBesideData(dataDir, logDir);
    // A server would create them without the group, which a container with another uid needs.
    Files.createDirectories(dataDir);
    Files.createDirectories(logDir);
    Mounts mounts = Mounts.below(root);
    Stream.of(dataDir, logDir)
        .distinct()
        .filter(folder -> mounts.areKnown() && mounts.of(folder) == Mounts.Durability.CONTAINER)
        .forEach(folder ->
            LOG.warn(
                "No volume holds {}. Its data is lost when this container is removed; mount a volume there.",
                folder));
  }

  private void addDefaultClientPort(Map<String, String> settings) {
    boolean isInServerLines =
        Stream.concat(settings.entrySet().stream(), environment.variables().entrySet().stream())
            .anyMatch(each ->
                each.getKey().matches("(server\\.|CONCLAVE_SERVER_)\\d+")
                    && each.getValue().contains(";"));
    if (!isInServerLines && effective(settings, Settings.SECURE_CLIENT_PORT.name()) == null) {
      settings.putIfAbsent(Settings.CLIENT_PORT.name(), "2181");
    }
  }

  private void addUsers(ConfigFolder folder, String jaas, boolean isFirstStart)
      throws LaunchException, IOException {
    if (jaas.isEmpty()) {
      Files.deleteIfExists(folder.file("jaas.conf"));
      return;
    }
    addedProperties.put(JAAS_FILE, folder.write("jaas.conf", jaas).toString());
    properties.putAll(addedProperties);
    List<String> users = BitnamiUsers.owners(variables);
    if (!users.isEmpty() && (isFirstStart || Files.exists(folder.file("acl.pending")))) {
      owners = new RootOwners(users, folder.write("acl.pending", ""));
    }
  }

  private void addSuperUser() throws LaunchException {
    String password = variables.get("CONCLAVE_SUPER_PASSWORD", "");
    if (!password.isEmpty()) {
      Setting<String> setting = Settings.DIGEST_DIGEST_ALG;
      String algorithm =
          Objects.requireNonNullElse(
              environment.setting(setting.name()),
              properties.getOrDefault(setting.property(), setting.byDefault()));
      properties.put(
          Settings.DIGEST_SUPER_DIGEST.property(),
          Identities.digest(algorithm, "super:" + password));
    }
  }

  private void reportUnused(String reason) throws LaunchException {
    List<String> unused = variables.unused();
    List<String> unsafe =
        new ArrayList<>(unused.stream().filter(variables::asksForSecurity).toList());
    if (image != Image.BITNAMI && !variables.isYes("ALLOW_ANONYMOUS_LOGIN", true)) {
      unsafe.add("ALLOW_ANONYMOUS_LOGIN");
    }
    // Kafka's start script passes this variable to the JVM, together with options of its own.
    if (variables.get("EXTRA_ARGS", "").matches("(?is).*(auth|sasl|ssl).*")) {
      unsafe.add("EXTRA_ARGS");
    }
    if (!unsafe.isEmpty()) {
      throw Variables.invalid(
          "Not starting: %s would have no effect on authentication or TLS (%s). Use the settings of docs/operate/security.md, and remove these variables."
              .formatted(String.join(", ", unsafe), reason));
    }
    if (!unused.isEmpty()) {
      LOG.warn("Ignoring {} ({}).", String.join(", ", unused), reason);
    }
  }

  /** In the other images, an existing {@code myid} precedes the variable, and the default is 1. */
  private ServerConfig load(Path file, String id) throws LaunchException, ConfigException {
    if (!id.matches("\\d{0,18}")) {
      throw Variables.invalid(
          image.idVariable + "=" + id + " is not allowed: use this server's number.");
    }
    ServerConfig config =
        ZooCfg.load(
            file,
            properties,
            id.isEmpty()
                ? environment.withDefaultId(1)
                : environment.with("HOSTNAME", "").withDefaultId(Long.parseLong(id)));
    if (!id.isEmpty() && Long.parseLong(id) != config.directories().serverId()) {
      LOG.warn(
          "Ignoring {}={}: this server has the id {}. Check that the volume is the right one.",
          image.idVariable,
          id,
          config.directories().serverId());
    }
    return config;
  }
}
