package conclave.protocol.status;

import conclave.protocol.MembershipText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A server's report of itself. {@link MemberStateText} encodes it. It needs no login, so it has
 * only what the same port shows to any client.
 *
 * @param serverId null for a standalone server, and if the server doesn't report it
 * @param ensembleId null if the data has none
 * @param version as in {@code srvr}; empty unless the server serves
 * @param zxid the last transaction that it has applied; 0 unless it serves
 * @param position the end of its log; null while it has a quorum
 * @param leaderId null unless it is a follower that serves
 * @param members with their ports for etcd as client ports; null except on etcd's port. On a client
 *     port, a session reads them
 * @param ports null for ZooKeeper
 * @param protections null if they are unknown
 * @param enforcement whether it refuses withdrawn certificates
 * @param configFile how commands name its configuration
 */
public record MemberState(
    @Nullable Long serverId,
    @Nullable String ensembleId,
    String version,
    Role role,
    long zxid,
    @Nullable DataPosition position,
    @Nullable Long leaderId,
    @Nullable MembershipText members,
    @Nullable Ports ports,
    Map<Figure, Number> figures,
    @Nullable Set<Protected> protections,
    Enforcement enforcement,
    List<Problem> problems,
    String configFile) {
  public static final String USUAL_CONFIG_FILE = "zoo.cfg";

  /** Where etcd's port has the AdminServer's lists, if the server is started as etcd. */
  public static final String COMMANDS_PATH = "/commands";

  /** The answer to a word at etcd's port, unless the server is started as etcd. */
  public static final String ONLY_FOR_KEYS =
      "this is its etcdClientPort; give its clientPort or secureClientPort";

  /**
   * The other ports of a server.
   *
   * @param adminUrl of the AdminServer's commands, at its bound address; null without one
   * @param etcdUrl null without a port for etcd's clients
   * @param etcdClusterId in the answers of that port
   */
  public record Ports(@Nullable String adminUrl, @Nullable String etcdUrl, long etcdClusterId) {}

  /** The settings {@code protect.*}. */
  public enum Protected {
    ROOT,
    SUBTREES,
    SNAPSHOTS,
    COMMANDS,
    KEYS,
    SESSIONS
  }

  /** Which members refuse what the ensemble has withdrawn, as far as the reporting one knows. */
  public enum Enforcement {
    /** Not this one: it runs ZooKeeper, or lacks {@code protect.root}. */
    NONE,
    /** This one follows a file in place of the ensemble's list. */
    OWN_LIST,
    THIS_MEMBER,
    /** This one, and all others run Conclave. */
    ALL_MEMBERS
  }

  /** Whether the report has come from etcd's port, which has no sessions. */
  public boolean isFromEtcdPort() {
    return members != null;
  }

  public boolean protects(Protected what) {
    return protections != null && protections.contains(what);
  }

  public boolean has(Problem.Code code) {
    return text(code) != null;
  }

  /** Returns the texts of the problems with a code. */
  public List<String> texts(Problem.Code code) {
    return problems.stream().filter(each -> each.code() == code).map(Problem::text).toList();
  }

  /** Returns the text of the first problem with a code, or null. */
  public @Nullable String text(Problem.Code code) {
    return texts(code).stream().findFirst().orElse(null);
  }

  /** Returns a figure as a whole number; -1 if the server hasn't reported it. */
  public long figure(Figure figure) {
    return figures.getOrDefault(figure, -1).longValue();
  }

  /** Returns a copy that also has those of these figures that this report lacks. */
  public MemberState with(Map<Figure, Number> more) {
    Map<Figure, Number> all = new HashMap<>(more);
    all.putAll(figures);
    return with(Map.copyOf(all), problems);
  }

  /** Returns a copy with other problems about limits. */
  public MemberState withLimits(List<Problem> limits) {
    Stream<Problem> others = problems.stream().filter(each -> !each.code().isAboutLimits());
    return with(figures, Stream.concat(others, limits.stream()).toList());
  }

  private MemberState with(Map<Figure, Number> newFigures, List<Problem> newProblems) {
    return new MemberState(
        serverId,
        ensembleId,
        version,
        role,
        zxid,
        position,
        leaderId,
        members,
        ports,
        newFigures,
        protections,
        enforcement,
        newProblems,
        configFile);
  }
}
