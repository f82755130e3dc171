package conclave.server.jmx;

import conclave.server.admin.Counter;
import conclave.server.admin.ServerView;
import conclave.server.admin.ServerView.LeaderView;
import conclave.server.admin.ServerView.MemberView;
import conclave.server.admin.Summary;
import conclave.server.admin.SummaryValues;
import conclave.server.config.ServerConfig;
import conclave.server.jmx.ReadOnlyBean.Builder;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/**
 * Creates the beans of a server's role and of its tree. A bean outlives its role for a moment, so
 * every attribute has a value in any role.
 */
record RoleBeans(ServerView view) {
  /** ZooKeeper's value for a figure that has no measurement. */
  private static final int NONE = -1;

  ReadOnlyBean standalone() {
    return server().build("A standalone server");
  }

  ReadOnlyBean readOnly() {
    return server().build("A member that serves read-only clients");
  }

  ReadOnlyBean election() {
    return new Builder().startTime().build("The election in progress");
  }

  ReadOnlyBean leader() {
    return voter()
        .zxid("CurrentZxid", view::lastProcessedZxid)
        .int32("LastProposalSize", () -> ofLeader(LeaderView::lastProposalBytes))
        .int32("MinProposalSize", () -> ofLeader(LeaderView::minProposalBytes))
        .int32("MaxProposalSize", () -> ofLeader(LeaderView::maxProposalBytes))
        .int32("MaxConcurrentDiffSyncs", view.config().ensemble().sockets()::maxConcurrentDiffSyncs)
        .build("The leader");
  }

  ReadOnlyBean follower() {
    ServerConfig.QuorumSockets sockets = view.config().ensemble().sockets();
    boolean hostsObservers = view.config().ports().observerMasterPort() > 0;
    return learner(voter())
        .zxid("LastQueuedZxid", view::lastProcessedZxid)
        // The limit applies only to a leader.
        .int32("MaxConcurrentDiffSyncs", () -> NONE)
        .int32(
            "ObserverMasterPacketSizeLimit",
            () -> hostsObservers ? sockets.observerMasterSizeLimitBytes() : NONE)
        .build("A follower");
  }

  ReadOnlyBean observer() {
    return learner(server()).text("LearnerMaster", this::followedAddress).build("An observer");
  }

  ReadOnlyBean tree() {
    return new Builder()
        .int32("NodeCount", view::nodeCount)
        .int32("WatchCount", view::watchCount)
        .zxid("LastZxid", view::lastProcessedZxid)
        .build("The tree of znodes");
  }

  private Builder voter() {
    return server()
        .int64("ElectionTimeTaken", () -> measured(Summary.ELECTION_TIME, SummaryValues::last));
  }

  private Builder learner(Builder bean) {
    // Not measured. Like such metrics of mntr, it exists so that queries for it succeed.
    return bean.int32("PendingRevalidationCount", () -> 0)
        .text("QuorumAddress", this::followedAddress);
  }

  private Builder server() {
    Builder bean =
        new Builder()
            .startTime()
            .text("Version", view::version)
            .text("ClientPort", () -> Integer.toString(view.clientPort()))
            .text("SecureClientPort", this::securePort)
            .text("SecureClientAddress", this::secureAddress);
    addFigures(bean);
    SettingAttributes.addForClients(bean, view.config());
    SettingAttributes.addForTuning(bean, view.config());
    return bean;
  }

  private void addFigures(Builder bean) {
    bean.int64("MinRequestLatency", () -> view.metrics().read(Summary.LATENCY).min())
        .decimal("AvgRequestLatency", () -> view.metrics().read(Summary.LATENCY).average())
        .int64("MaxRequestLatency", () -> view.metrics().read(Summary.LATENCY).max())
        .int64("PacketsReceived", counter(Counter.PACKETS_RECEIVED))
        .int64("PacketsSent", counter(Counter.PACKETS_SENT))
        .int64("OutstandingRequests", view::outstandingRequests)
        .int64("NumAliveConnections", () -> view.admission().connections())
        .int64("AuthFailedCount", counter(Counter.AUTH_FAILED_COUNT))
        .int64("NonMTLSLocalConnCount", counter(Counter.NON_MTLS_LOCAL_CONN_COUNT))
        .int64("NonMTLSRemoteConnCount", counter(Counter.NON_MTLS_REMOTE_CONN_COUNT))
        .int32("LastClientResponseSize", () -> responseBytes(SummaryValues::last))
        .int32("MinClientResponseSize", () -> responseBytes(SummaryValues::min))
        .int32("MaxClientResponseSize", () -> responseBytes(SummaryValues::max))
        .int64("FsyncThresholdExceedCount", counter(Counter.FSYNC_THRESHOLD_EXCEED_COUNT))
        .int64("TxnLogElapsedSyncTime", () -> measured(Summary.FSYNCTIME, SummaryValues::last))
        .int64("DataDirSize", view::dataDirSizeBytes)
        .int64("LogDirSize", view::logDirSizeBytes);
  }

  private LongSupplier counter(Counter counter) {
    return () -> view.metrics().read(counter);
  }

  private long measured(Summary summary, ToLongFunction<SummaryValues> figure) {
    SummaryValues values = view.metrics().read(summary);
    return values.count() == 0 ? NONE : figure.applyAsLong(values);
  }

  private int responseBytes(ToLongFunction<SummaryValues> figure) {
    return (int) Math.min(Integer.MAX_VALUE, measured(Summary.CLIENT_RESPONSE_SIZE, figure));
  }

  private int ofLeader(ToIntFunction<LeaderView> figure) {
    MemberView member = view.member();
    LeaderView leader = member == null ? null : member.leader();
    return leader == null ? NONE : figure.applyAsInt(leader);
  }

  private String followedAddress() {
    MemberView member = view.member();
    ServerConfig.EnsembleServer followed =
        member == null ? null : view.config().ensemble().servers().get(member.leaderId());
    return followed == null ? "" : Addresses.quorum(followed);
  }

  private String securePort() {
    int port = view.secureClientPort();
    return port < 0 ? "" : Integer.toString(port);
  }

  private String secureAddress() {
    return Addresses.bound(view.config().ports().secureClient(), view.secureClientPort());
  }
}
