package conclave.server.members;

import conclave.consensus.Membership;
import conclave.protocol.EnsembleMember;
import conclave.protocol.HostPort;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.MembershipText;
import conclave.server.config.ServerConfig;
import conclave.server.config.ServerConfig.EnsembleServer;
import conclave.server.config.ServerConfig.Listener;
import conclave.server.config.StaticFile;
import conclave.server.host.PinnedDisk;
import conclave.server.loop.MembershipFiles;
import conclave.server.loop.WatchedDisk;
import conclave.storage.Disk;
import conclave.storage.RealDisk;
import conclave.storage.StorageFailedException;
import conclave.storage.WholeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ensemble's configuration if it can change ({@code reconfigEnabled}), in ZooKeeper's files
 * beside {@code zoo.cfg}.
 *
 * <p>The current one is in {@code zoo.cfg.dynamic.<version>}, which {@code zoo.cfg} names. A
 * proposed one is in {@code zoo.cfg.dynamic.next}. Only the replica's thread writes; any thread may
 * read.
 */
public final class DynamicConfiguration implements MembershipFiles {
  private static final Logger LOG = LoggerFactory.getLogger("conclave.server.DynamicConfiguration");

  private final ServerConfig config;
  private final Path file;
  private final Disk disk;
  private @Nullable Membership next;
  private volatile Membership current;
  private volatile ServerConfig view;
  private final @Nullable HostPort clientAddressAtStart;
  private Consumer<Listener> clientAddress = address -> {};

  /**
   * Reads the files.
   *
   * @throws IOException if they can't be read, or the directory isn't writable
   */
  public DynamicConfiguration(ServerConfig config) throws IOException {
    Path given = config.file();
    if (given == null) {
      throw new IOException(
          "reconfigEnabled requires a configuration file, because dynamic configurations are stored beside it");
    }
    this.config = config;
    this.view = config;
    this.file = given.toAbsolutePath();
    if (!Files.isWritable(Objects.requireNonNull(file.getParent()))) {
      throw new IOException(
          "reconfigEnabled requires write permission for the directory of " + file);
    }
    this.current = configured(config);
    PinnedDisk pinned = new PinnedDisk(RealDisk.withPermissionsOf(file));
    if (config.ports().etcd().member() != null) {
      // These files are replaced together with the data.
      pinned.pin(file.resolveSibling(""));
    }
    this.disk = new WatchedDisk(pinned);
    Path proposed = beside("next");
    this.next = Files.exists(proposed) ? read(proposed) : null;
    this.clientAddressAtStart = ownClientAddress(current);
    long self = config.directories().serverId();
    if (!members().containsKey(self)) {
      throw new IOException(
          ("server %s has been removed from the ensemble's configuration; to let it join again, start"
                  + " it with a configuration that contains it and the current members")
              .formatted(self));
    }
  }

  /** Returns the members that the configuration file names, with their version. */
  static Membership configured(ServerConfig config) {
    MembershipText text = membership(config.ensemble());
    Path dynamic = config.ensemble().dynamicConfigFile();
    return new Membership(dynamic == null ? text : text.withVersion(versionOf(dynamic)));
  }

  static Membership read(Path path) throws IOException {
    try {
      return Membership.parse(Files.readString(path, StandardCharsets.UTF_8));
    } catch (MalformedRecordException e) {
      throw new IOException(path + " is not a valid configuration: " + e.getMessage(), e);
    }
  }

  /** The version at the end of the file's name; 0 if there is none. */
  private static long versionOf(Path dynamic) {
    String name = String.valueOf(dynamic.getFileName());
    try {
      return Long.parseLong(name.substring(name.lastIndexOf('.') + 1), 16);
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  private Path beside(String suffix) {
    return beside(file, suffix);
  }

  static Path beside(Path file, String suffix) {
    return file.resolveSibling(file.getFileName() + ".dynamic." + suffix);
  }

  /** The current configuration, as far as this server knows. */
  public Membership current() {
    return current;
  }

  /** A newer configuration that is proposed or already in force; null if there is none. */
  public @Nullable Membership next() {
    return next;
  }

  /** The server's configuration with the current members. */
  public ServerConfig view() {
    return view;
  }

  /** The members of the current and of the proposed configuration. */
  @Override
  public SortedMap<Long, EnsembleServer> members() {
    Membership later = next;
    SortedMap<Long, EnsembleServer> all = later == null ? new TreeMap<>() : servers(later.config());
    all.putAll(servers(current.config()));
    return all;
  }

  /**
   * Stores a proposed configuration, or discards it if null. This server acknowledges it
   * afterwards, so it can't continue if writing fails.
   */
  @Override
  public void next(@Nullable Membership later) {
    Path path = beside("next");
    if (later != null) {
      LOG.info("A new configuration is proposed:\n{}", later.text());
      WholeFile.write(disk, path, bytes(later.text()));
    } else {
      forget(path);
    }
    next = later;
  }

  /** Stores a new current configuration. */
  @Override
  public void current(Membership decided) {
    LOG.info("The ensemble's configuration is now:\n{}", decided.text());
    Membership later = next;
    try {
      writeCurrent(decided);
      if (later == null || later.version() <= decided.version()) {
        forget(beside("next"));
        next = null;
      }
    } catch (IOException | StorageFailedException e) {
      // If it is stored as the proposed one, this server finds it after a restart.
      if (later == null || later.version() < decided.version()) {
        next(decided);
      }
      LOG.warn(
          "Cannot write the new configuration; after a restart, this server begins with the previous one: {}",
          e.getMessage());
    }
    HostPort before = ownClientAddress(current);
    current = decided;
    view =
        config.withMembers(servers(decided.config()), groups(decided), decided.config().weights());
    reportClientAddress(before);
  }

  /** Calls the callback if this server's client address differs from {@code before}. */
  private void reportClientAddress(@Nullable HostPort before) {
    HostPort now = ownClientAddress(current);
    if (now != null && !now.equals(before)) {
      clientAddress.accept(new Listener(now.host(), now.port()));
    }
  }

  /** This server's client address; null if the configuration doesn't contain it. */
  private @Nullable HostPort ownClientAddress(Membership in) {
    EnsembleMember self = in.member(config.directories().serverId());
    return self == null ? null : self.client();
  }

  /**
   * Registers a callback for changes of this server's client address. Called on the replica's
   * thread.
   */
  public void onClientAddress(Consumer<Listener> changed) {
    clientAddress = changed;
    reportClientAddress(clientAddressAtStart);
  }

  private void writeCurrent(Membership decided) throws IOException {
    Path dynamic = beside(Long.toHexString(decided.version()));
    WholeFile.write(disk, dynamic, bytes(withoutVersion(decided)));
    String text = Files.readString(file, StandardCharsets.ISO_8859_1);
    if (config.ensemble().dynamicConfigFile() == null && current.version() == 0) {
      WholeFile.write(
          disk,
          file.resolveSibling(file.getFileName() + ".bak"),
          text.getBytes(StandardCharsets.ISO_8859_1));
    }
    String changed = StaticFile.pointingTo(dynamic, text, ownClientAddress(decided) != null);
    WholeFile.write(disk, file, changed.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Sorted like ZooKeeper's files. */
  static String withoutVersion(Membership of) {
    return of.text()
        .lines()
        .filter(line -> !line.startsWith("version="))
        .sorted()
        .collect(Collectors.joining("\n"));
  }

  private void forget(Path path) {
    try {
      if (disk.exists(path)) {
        disk.delete(path);
      }
    } catch (IOException e) {
      // An obsolete proposal makes elections slower until a leader discards it.
      LOG.warn("Cannot delete {}: {}", path, e.getMessage());
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  // --- conversion to the types of ServerConfig

  private static SortedMap<Long, EnsembleServer> servers(MembershipText of) {
    SortedMap<Long, EnsembleServer> servers = new TreeMap<>();
    of.members().forEach((id, member) -> servers.put(id, server(member)));
    return servers;
  }

  private static EnsembleServer server(EnsembleMember member) {
    HostPort client = member.client();
    return new EnsembleServer(
        member.serverId(),
        member.addresses().stream()
            .map(at ->
                new ServerConfig.QuorumAddress(
                    at.host(), at.quorumPort(), at.electionPort(), at.scheme()))
            .toList(),
        member.observer(),
        client == null ? null : new Listener(client.host(), client.port()));
  }

  private static SortedMap<Long, Set<Long>> groups(Membership of) {
    SortedMap<Long, Set<Long>> groups = new TreeMap<>();
    of.config()
        .groups()
        .forEach(
            (server, group) -> groups.computeIfAbsent(group, id -> new TreeSet<>()).add(server));
    return groups;
  }

  /** Returns the members that the settings name, with the version 0. */
  public static MembershipText membership(ServerConfig.Ensemble ensemble) {
    TreeMap<Long, EnsembleMember> members = new TreeMap<>();
    ensemble.servers().forEach((id, server) -> members.put(id, server.toMember()));
    TreeMap<Long, Long> groups = new TreeMap<>();
    ensemble.groups().forEach((group, ids) -> ids.forEach(id -> groups.put(id, group)));
    return new MembershipText(0, members, groups, new TreeMap<>(ensemble.weights()));
  }
}
