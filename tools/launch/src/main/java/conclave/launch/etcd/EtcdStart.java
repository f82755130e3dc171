package conclave.launch.etcd;

import conclave.launch.LaunchException;
import conclave.protocol.ShellWords;
import conclave.server.ExitCode;
import conclave.server.config.Environment;
import conclave.server.config.ServerConfig;
import conclave.server.config.Settings;
import conclave.server.config.StaticFile;
import conclave.storage.Disk;
import conclave.storage.RealDisk;
import conclave.storage.StorageException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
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
  private final Disk disk;
  private final Configuration configuration;
  private final EtcdFiles etcdFiles;
  private final RestoreMark restoreMark;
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
    this(words, variables, properties, new RealDisk());
  }

  EtcdStart(
      List<String> words, Map<String, String> variables, Map<String, String> properties, Disk disk)
      throws LaunchException {
    this.arguments = Arguments.read(words, variables);
    this.disk = disk;
    this.directory = MemberDirectory.of(arguments);
    this.settings = new ConfigLines(arguments);
    this.translation = new Translation(arguments, settings);
    this.configuration =
        new Configuration(arguments, settings, directory, properties, new Environment(variables));
    this.etcdFiles = new EtcdFiles(directory, arguments);
    this.restoreMark = new RestoreMark(directory);
    if (movesLayout()) {
      requireOneOf("move-layout", Set.of("member", "flat"));
    }
    requireOneOf("log-level", LOG_LEVELS.keySet());
    requireOneOf("log-format", Set.of("json", "console"));
    requireOneOf("initial-cluster-state", Set.of("new", "existing"));
    settings.set(Settings.ETCD_NAME, arguments.text("name"), "name");
    directory.addTo(settings);
    translation.addBasics(configuration.environment());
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

  public boolean movesLayout() {
    return arguments.isGiven("move-layout");
  }

  /** Moves the files of a stopped member, and returns the folder that has them. */
  public Path moveLayout() throws LaunchException {
    return withFiles(() -> {
      etcdFiles.checkAbsent();
      restoreMark.checkFinished();
      return new LayoutMove(directory, disk).run(arguments.text("move-layout").equals("flat"));
    });
  }

  /** What the operator should know about the flags that were read so far. */
  public List<String> warnings() {
    return arguments.warnings().stream().distinct().toList();
  }

  /** Returns the equal {@code zoo.cfg}. Asks no other member, and writes nothing. */
  public String configText() throws LaunchException {
    translation.addRest();
    Place place =
        withFiles(() -> {
          // An interrupted import has data without a zoo.cfg.
          Place stored = Files.isDirectory(directory.guard()) ? null : directory.storedPlace();
          return stored == null ? InitialCluster.forStart(arguments).newPlace() : stored;
        });
    configuration.validated(place);
    place.addTo(settings);
    return "# The file myid in dataDir contains "
        + place.id()
        + ".\n"
        + StaticFile.with(Settings.DATA_DIR.name(), directory.path().toString(), settings.text());
  }

  /** Writes the member's files, and returns its configuration. The first start asks the others. */
  public ServerConfig prepare() throws LaunchException {
    ServerConfig config = withFiles(this::prepareFiles);
    return config.withWarnings(
        Stream.concat(warnings().stream(), config.warnings().stream().map(settings::inTermsOfFlags))
            .toList());
  }

  private ServerConfig prepareFiles() throws LaunchException, IOException {
    directory.checkHasOneLayout();
    translation.addRest();
    new RestoreImport(directory, arguments.text("initial-cluster-token"), configuration, disk)
        .runIfRestored();
    etcdFiles.checkAbsent();
    restoreMark.checkFinished();
    directory.checkHasGuard();
    Place place = findPlace();
    configuration.validated(place);
    configuration.write(place);
    if (directory.isFlat()) {
      arguments.warn(
          "%s has the layout of 0.4.0: deleting its folder \"member\" doesn't empty this member, and etcd would start empty here. To change that, stop the member, and run: conclave etcd --data-dir %s --move-layout member"
              .formatted(directory.path(), ShellWords.quoted(directory.path())));
    }
    ServerConfig config = configuration.load();
    return new ForcedStart(directory, arguments).apply(config) ? configuration.load() : config;
  }

  private Place findPlace() throws LaunchException, IOException {
    Place stored = directory.storedPlace();
    if (stored == null) {
      etcdFiles.checkNoImportIsPending();
      return join(arguments.text("initial-cluster-state").equals("existing"));
    }
    etcdFiles.recordImport();
    return directory.isRemoved(stored) ? rejoin(stored.id()) : stored;
  }

  private Place join(boolean isExisting) throws LaunchException {
    InitialCluster cluster = InitialCluster.forStart(arguments);
    return new Joining(cluster, isExisting)
        .find(configuration.validated(cluster.newPlace()).ensemble().security());
  }

  /** The member may have been added again. */
  private Place rejoin(long id) throws LaunchException {
    if (arguments.isOn("force-new-cluster")) {
      throw MemberDirectory.refusal(
          "--force-new-cluster is refused: this member has been removed, and lacks all later writes. If no other data is left, run \"conclave restore %s --data-dir NEW-DIR\" with its name and peer URL.",
          ShellWords.quoted(directory.path()));
    }
    String removed =
        "This member has been removed from its ensemble. To add it again, run \"etcdctl member add\" and delete %s."
            .formatted(directory.home());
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

    /** The {@code --data-dir}, which may have folders that were moved aside. */
    Path directory();

    /** Is the same for all members, and differs for other members or another token. */
    String ensemble();

    /** Whether the directories have only what an interrupted restore has left. */
    boolean isUnfinished() throws IOException;

    /** Creates the directories, and deletes what an interrupted restore has left. */
    void begin() throws LaunchException;

    /** Writes the member's files, after its data. A start refuses the data without them. */
    void finish() throws LaunchException;
  }

  /** Checks the flags for a restore, and changes nothing. */
  public RestoredMember forRestore() throws LaunchException {
    directory.checkHasOneLayout();
    Place place =
        withFiles(() -> {
          etcdFiles.checkAbsent();
          if (!restoreMark.isUnfinished()) {
            directory.storedPlace();
          }
          return InitialCluster.read(arguments).newPlace();
        });
    ServerConfig config = configuration.validated(place);
    return new RestoredMember() {
      @Override
      public ServerConfig config() {
        return config;
      }

      @Override
      public Path directory() {
        return directory.path();
      }

      @Override
      public String ensemble() {
        return place.clusterToken() + place.members();
      }

      @Override
      public boolean isUnfinished() throws IOException {
        return restoreMark.isUnfinished();
      }

      @Override
      public void begin() throws LaunchException {
        try {
          restoreMark.begin();
        } catch (IOException e) {
          throw unusable(e);
        }
      }

      @Override
      public void finish() throws LaunchException {
        try {
          configuration.write(place);
          restoreMark.end();
        } catch (IOException e) {
          throw unusable(e);
        }
        etcdFiles.recordImport();
      }
    };
  }

  private interface FileWork<T> {
    T run() throws LaunchException, IOException;
  }

  private <T> T withFiles(FileWork<T> work) throws LaunchException {
    try {
      return work.run();
    } catch (IOException | StorageException e) {
      throw unusable(e);
    }
  }

  private LaunchException unusable(Exception cause) {
    Object reason = cause instanceof StorageException ? cause.getMessage() : cause;
    String advice =
        cause instanceof AccessDeniedException
            ? " Give the server's user access to all of its files."
            : "";
    return new LaunchException(
        ExitCode.DATA_DIRECTORY,
        "%s can't be used: %s.%s".formatted(directory.path(), reason, advice),
        cause);
  }
}
