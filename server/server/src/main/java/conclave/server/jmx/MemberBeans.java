package conclave.server.jmx;

import conclave.protocol.MembershipText;
import conclave.server.admin.ServerView;
import conclave.server.admin.ServerView.LeaderView;
import conclave.server.admin.ServerView.MemberView;
import conclave.server.config.ServerConfig;
import conclave.server.config.ServerConfig.EnsembleServer;
import conclave.server.config.ServerConfig.Listener;
import conclave.server.jmx.ReadOnlyBean.Builder;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** Creates the beans of an ensemble and its members. Not for a standalone server. */
record MemberBeans(ServerView view) {
  /** The only value of {@code electionAlg} that ZooKeeper supports. */
  private static final int FAST_LEADER_ELECTION = 3;

  static String ensembleName(long serverId) {
    return "ReplicatedServer_id" + serverId;
  }

  static String replicaName(long serverId) {
    return "replica." + serverId;
  }

  ReadOnlyBean ensemble() {
    ServerConfig config = view.config();
    ServerConfig.QuorumSecurity security = config.ensemble().security();
    Builder bean =
        new Builder()
            .text("Name", () -> ensembleName(member().serverId()))
            .int32("QuorumSize", () -> member().voters())
            .flag("SslQuorum", security::sslQuorum)
            .flag("PortUnification", security.tls()::portUnification)
            .flag("DigestEnabled", config.storage()::digestEnabled)
            .int64("ObserverElectionDelayMS", config.ensemble().timing()::observerElectionDelayMs);
    SettingAttributes.addForMembers(bean, config);
    return bean.build("The ensemble");
  }

  ReadOnlyBean self() {
    Builder bean =
        replica(() -> member().self())
            .text("ClientAddress", this::ownClientAddress)
            .startTime()
            .text("State", this::state)
            .int32("Tick", this::ticksAsLeader)
            .int32("ElectionType", () -> FAST_LEADER_ELECTION)
            .int64("ConfigVersion", () -> MembershipText.parse(member().membership()).version())
            .text("QuorumSystemInfo", () -> member().membership())
            .flag("PartOfEnsemble", () -> servers().containsKey(member().serverId()));
    SettingAttributes.addForClients(bean, view.config());
    SettingAttributes.addForMembers(bean, view.config());
    return bean.build("This member");
  }

  /** The bean follows changes of the member. After a removal, it falls back to {@code known}. */
  ReadOnlyBean other(EnsembleServer known) {
    Supplier<EnsembleServer> server = () -> servers().getOrDefault(known.id(), known);
    return replica(server)
        .text("ClientAddress", () -> Addresses.client(server.get()))
        .build("Another member");
  }

  private Builder replica(Supplier<EnsembleServer> server) {
    return new Builder()
        .text("Name", () -> replicaName(server.get().id()))
        .text("QuorumAddress", () -> Addresses.quorum(server.get()))
        .text("ElectionAddress", () -> Addresses.election(server.get()))
        .text("LearnerType", () -> server.get().observer() ? "OBSERVER" : "PARTICIPANT")
        .flag("Leader", () -> isLeader(server.get().id()));
  }

  private boolean isLeader(long serverId) {
    MemberView member = member();
    // Such an observer knows only the server that it follows, which may be a follower.
    boolean mayBeHosted =
        member.self().observer() && view.config().ports().observerMasterPort() > 0;
    return member.leaderId() == serverId && !mayBeHosted;
  }

  private String state() {
    return switch (view.mode()) {
      case "leader" -> "leading";
      case "follower" -> "following";
      case "observer" -> "observing";
      default -> "leaderelection";
    };
  }

  private int ticksAsLeader() {
    LeaderView leader = member().leader();
    return leader == null ? 0 : (int) (leader.uptimeMs() / view.config().timing().tickTimeMs());
  }

  /** A {@code reconfig} can move the client port, which changes only the member's line. */
  private String ownClientAddress() {
    Listener inLine = member().self().client();
    Listener configured = view.config().ports().client();
    // Without a host in the line, clientPortAddress applies.
    boolean hasHost = inLine != null && inLine.host() != null;
    return Addresses.bound(hasHost ? inLine : configured, view.clientPort());
  }

  private Map<Long, EnsembleServer> servers() {
    return view.config().ensemble().servers();
  }

  private MemberView member() {
    return Objects.requireNonNull(view.member(), "the server is standalone");
  }
}
