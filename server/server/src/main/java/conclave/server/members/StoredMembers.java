package conclave.server.members;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import conclave.consensus.Membership;
import conclave.keyspace.Keyspace;
import conclave.protocol.EnsembleMember;
import conclave.protocol.Zxid;
import conclave.server.config.ServerConfig;
import conclave.server.config.Settings;
import conclave.server.config.StaticFile;
import conclave.server.host.FileOwners;
import conclave.storage.RealDisk;
import conclave.storage.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The members in the configuration files of a server that isn't running. */
public final class StoredMembers {
  private final ServerConfig config;
  private final Path file;
  private final Path pendingFile;

  /**
   * @param config must come from a file
   */
  public StoredMembers(ServerConfig config) {
    this.config = config;
    this.file = Objects.requireNonNull(config.file()).toAbsolutePath();
    this.pendingFile = DynamicConfiguration.beside(file, "next");
  }

  /** Returns a configuration's lines, as they are in a file. */
  public static String lines(Membership members) {
    return DynamicConfiguration.withoutVersion(members);
  }

  /** Whether an observer was added as a voter, and gets its vote when it has caught up. */
  public static boolean awaitsVote(Keyspace keys, long id) {
    return Advertisement.awaitsVote(keys, id);
  }

  /** Returns the current configuration, followed by a pending one. */
  public List<Membership> read() throws IOException {
    Membership current = DynamicConfiguration.configured(config);
    if (config.ensemble().reconfigEnabled() && Files.exists(pendingFile)) {
      Membership pending = DynamicConfiguration.read(pendingFile);
      if (pending.version() > current.version()) {
        return List.of(current, pending);
      }
    }
    return List.of(current);
  }

  /** Whether the files name other members. */
  public boolean differFrom(Membership members) {
    return !lines(members).equals(lines(DynamicConfiguration.configured(config)));
  }

  private boolean needsRewrite(Membership members) {
    return config.ensemble().reconfigEnabled() || differFrom(members);
  }

  /** Whether this user may call {@link #replace}. */
  public boolean canReplaceBy(Membership members) throws IOException {
    return !needsRewrite(members)
        || Files.isWritable(Objects.requireNonNull(file.toRealPath().getParent()));
  }

  /**
   * Stores the members of a new ensemble, and sets a pending configuration aside. Can be repeated.
   *
   * @param epoch becomes the version, so that no configuration of the old ensemble is later
   * @return the copy of the previous {@code zoo.cfg}; null if that file needs no change
   */
  public @Nullable Path replace(Membership members, long epoch) throws IOException {
    if (!needsRewrite(members)) {
      return null;
    }
    String suffix = ".before-epoch-" + epoch;
    String text = Files.readString(file, ISO_8859_1);
    Path copy = Path.of(file.toRealPath() + suffix);
    if (!Files.exists(copy)) {
      write(copy, text, file);
    }
    if (Files.exists(pendingFile)) {
      new RealDisk().rename(pendingFile, Path.of(pendingFile + suffix));
    }
    if (members.voters().size() == 1) {
      text = StaticFile.with(Settings.STANDALONE_ENABLED.name(), "false", text);
    }
    if (config.ensemble().reconfigEnabled()) {
      Path dynamic = DynamicConfiguration.beside(file, Long.toHexString(Zxid.beginOf(epoch)));
      write(dynamic, lines(members), copy);
      text = StaticFile.pointingTo(dynamic, text, hasOwnClientAddress(members));
    } else {
      text = StaticFile.withMembers(lines(members), text, hasOwnClientAddress(members));
    }
    write(file.toRealPath(), hasOwnClientAddress(members) ? text : withClientPort(text), copy);
    return copy;
  }

  private boolean hasOwnClientAddress(Membership members) {
    EnsembleMember self = members.member(config.directories().serverId());
    return self != null && self.client() != null;
  }

  /** The port may have been only in the server's old line. */
  private String withClientPort(String text) {
    ServerConfig.Listener client = config.ports().client();
    if (client == null || !hasOwnClientAddress(DynamicConfiguration.configured(config))) {
      return text;
    }
    String host = client.host();
    String withPort =
        StaticFile.with(Settings.CLIENT_PORT.name(), String.valueOf(client.port()), text);
    return host == null
        ? withPort
        : StaticFile.with(Settings.CLIENT_PORT_ADDRESS.name(), host, withPort);
  }

  private static void write(Path path, String text, Path model) throws IOException {
    WholeFile.write(RealDisk.withPermissionsOf(model), path, text.getBytes(ISO_8859_1));
    FileOwners.copy(model, path);
  }
}
