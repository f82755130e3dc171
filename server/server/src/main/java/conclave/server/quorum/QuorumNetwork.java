package conclave.server.quorum;

import conclave.consensus.Membership;
import conclave.protocol.HostPort;
import conclave.protocol.MemberRecord;
import conclave.protocol.Notification;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.replica.PeerListener;
import conclave.replica.Peers;
import conclave.replica.peers.ElectionPeers;
import conclave.replica.peers.Route;
import conclave.server.admin.Counter;
import conclave.server.admin.Recorder;
import conclave.server.admin.RefusalLog;
import conclave.server.auth.SaslSetupException;
import conclave.server.auth.TlsException;
import conclave.server.auth.Validity;
import conclave.server.auth.WithdrawalGate;
import conclave.server.config.EtcdMember;
import conclave.server.config.ServerConfig.EnsembleServer;
import conclave.server.loop.MembershipFiles;
import conclave.server.loop.OutgoingSnapshot;
import conclave.server.names.HostResolver;
import conclave.server.names.NameService;
import conclave.server.transport.DescriptorBudget;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of a member with the other members.
 *
 * <p>Used only on the replica's event loop, except for {@link #start}, {@link #stop} and methods
 * that say otherwise. Nothing blocks.
 */
public final class QuorumNetwork implements Peers {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumNetwork.class);

  /** Unlimited, because a follower is useful even if it can't serve observers. */
  private static final int TRY_FOR_EVER = 0;

  /** The settings with the current members. On the event loop only. */
  private QuorumSettings settings;

  private final PeerTransport context;
  private final Parts parts;

  /** Receives all events; set before the first connection. */
  private Consumer<Consumer<PeerListener>> reports = event -> {};

  private final ElectionPort election;
  private final QuorumPort quorum;

  /** Null if the two have a port each. Otherwise it has the {@link #quorumListeners}. */
  private final @Nullable PeerPort shared;

  final List<PortBinding> electionListeners;
  final List<PortBinding> quorumListeners;

  /** Only while this server serves observers. On the event loop only. */
  private final List<PortBinding> observerListeners = new ArrayList<>();

  /**
   * What the network needs from its owner.
   *
   * @param configuration null if the members can't change
   * @param outgoingSnapshots returns the tree as it is, or null if that can't begin now
   * @param deleting deletes the file of an unfinished snapshot, which may have gigabytes
   * @param nanos monotonic time
   * @param random returns a number below its argument
   * @param names looks up the members
   */
  public record Parts(
      @Nullable MembershipFiles configuration,
      Supplier<@Nullable OutgoingSnapshot> outgoingSnapshots,
      IncomingSnapshots incomingSnapshots,
      Executor deleting,
      Recorder recorder,
      LongSupplier nanos,
      IntUnaryOperator random,
      NameService names,
      DescriptorBudget descriptors) {}

  /**
   * @param loop the replica's event loop, which its owner closes
   * @param member null unless this server is started as etcd
   * @param hasData for {@link PeerListQuery} and {@link ElectionPeers}; is called on the event loop
   * @param exit ends the process if it has started under a wrong id
   */
  public QuorumNetwork(
      QuorumSettings settings,
      @Nullable EtcdMember member,
      BooleanSupplier hasData,
      Consumer<String> exit,
      EventLoop loop,
      Parts parts) {
    if (!settings.members().containsKey(settings.sid())) {
      throw new IllegalArgumentException(
          "no server." + settings.sid() + " among " + settings.members().keySet());
    }
    this.settings = settings;
    this.parts = parts;
    HostResolver resolver = new HostResolver(parts.names());
    this.context =
        new PeerTransport(
            loop,
            () -> this.settings,
            resolver,
            new SourceAddress(settings),
            parts.descriptors(),
            new Security(settings.security(), settings.hosts(), resolver),
            new PeerEncryption(() -> this.settings, member),
            new RefusalLog(LOG, parts.nanos(), parts.recorder().activity()),
            parts.nanos(),
            parts.random(),
            event -> reports.accept(event));
    this.election =
        new ElectionPort(context, () -> member != null && !hasData.getAsBoolean(), exit);
    this.quorum =
        new QuorumPort(context, parts.incomingSnapshots(), parts.deleting(), election.peers());
    int tries = settings.sockets().electionPortBindRetry();
    String origin = settings.ownLine();
    List<HostPort> own = settings.quorumAddresses(settings.sid());
    if (member == null) {
      this.shared = null;
      this.electionListeners =
          listeners(settings.electionAddresses(settings.sid()), election::accepted, tries, origin);
      this.quorumListeners = listeners(own, quorum::accepted, tries, origin);
    } else {
      List<HostPort> given =
          member.peerListeners().stream()
              .map(at -> new HostPort(String.valueOf(at.host()), at.port()))
              .toList();
      this.shared = new PeerPort(context, election, quorum, member.clusterToken(), hasData);
      this.electionListeners = List.of();
      this.quorumListeners =
          given.isEmpty()
              ? listeners(own, shared::accepted, tries, origin)
              : listeners(given, shared::accepted, tries, "Check --listen-peer-urls");
    }
  }

  private List<PortBinding> listeners(
      List<HostPort> addresses, Consumer<Channel> accepted, int tries, String origin) {
    boolean everywhere = settings.sockets().listenOnAllIps();
    return addresses.stream()
        .map(address -> everywhere ? new HostPort("", address.port()) : address)
        .distinct()
        .map(address ->
            new PortBinding(
                context, acceptor(address, accepted), address, everywhere, tries, origin))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private ServerBootstrap acceptor(HostPort port, Consumer<Channel> accepted) {
    return context.acceptor(channel -> {
      context.secure(channel, context.encryption().admitPlain(channel, port, election.peers()));
      accepted.accept(channel);
    });
  }

  /**
   * Listens on the addresses in {@link #settings}. Closes an old address only after a new one is
   * open. A server that has been removed keeps its addresses, and so does one with one peer port.
   */
  private void listenWhereConfigured() {
    List<HostPort> elections = settings.electionAddresses(settings.sid());
    List<HostPort> quorums = settings.quorumAddresses(settings.sid());
    if (elections.isEmpty() || shared != null) {
      return;
    }
    // The two ports may have been swapped.
    closeIf(electionListeners, old -> !old.isOneOf(elections) && old.isOneOf(quorums));
    closeIf(quorumListeners, old -> !old.isOneOf(quorums) && old.isOneOf(elections));
    listen(elections, election::accepted, electionListeners);
    listen(quorums, quorum::accepted, quorumListeners);
  }

  private void listen(
      List<HostPort> wanted, Consumer<Channel> accepted, List<PortBinding> listeners) {
    List<HostPort> more =
        wanted.stream()
            .filter(address -> listeners.stream().noneMatch(old -> old.isOneOf(List.of(address))))
            .toList();
    List<PortBinding> added = listeners(more, accepted, TRY_FOR_EVER, settings.ownLine());
    listeners.addAll(added);
    for (PortBinding each : added) {
      each.begin();
      each.bound().thenRun(this::closeOldListeners);
    }
    closeOldListeners();
  }

  private void closeOldListeners() {
    closeOld(electionListeners, settings.electionAddresses(settings.sid()));
    closeOld(quorumListeners, settings.quorumAddresses(settings.sid()));
  }

  private static void closeOld(List<PortBinding> listeners, List<HostPort> wanted) {
    if (listeners.stream().anyMatch(each -> each.isOneOf(wanted) && each.bound().isDone())) {
      closeIf(listeners, each -> !each.isOneOf(wanted));
    }
  }

  private static void closeIf(List<PortBinding> listeners, Predicate<PortBinding> unwanted) {
    listeners.stream().filter(unwanted).forEach(PortBinding::close);
    listeners.removeIf(unwanted);
  }

  /**
   * Opens the ports and connects to the other members.
   *
   * @param to receives all events, to be passed to the replica in this order
   * @return completes when both ports are open, or wait for this server's name
   */
  public CompletableFuture<Void> start(Consumer<Consumer<PeerListener>> to) {
    reports = to;
    try {
      context.security().open();
    } catch (TlsException | SaslSetupException e) {
      return CompletableFuture.failedFuture(e);
    }
    List<PortBinding> all = new ArrayList<>(electionListeners);
    all.addAll(quorumListeners);
    CompletableFuture<Void> open =
        CompletableFuture.allOf(
            PortBinding.any(electionListeners), PortBinding.any(quorumListeners));
    // A server that can't be reached must not win an election.
    CompletableFuture<Void> begun = open.thenRun(election.peers()::begin);
    CompletableFuture<Void> waiting =
        CompletableFuture.allOf(
            all.stream().map(PortBinding::waitsForName).toArray(CompletableFuture<?>[]::new));
    context.loop().execute(context.encryption()::logExemptions);
    context.loop().execute(() -> all.forEach(PortBinding::begin));
    return begun.runAfterEither(waiting, () -> {});
  }

  /** Lets a gate check the other servers' certificates. To be called before the start. */
  public void checkBy(WithdrawalGate.@Nullable Port gate) {
    context.security().checkBy(gate);
  }

  /** Lets servers with withdrawn certificates learn of a recovery from this member's record. */
  public void reportRecoveriesFrom(Supplier<MemberRecord> record) {
    election.notices().reportFrom(record);
  }

  /** Returns the certificates that members present to each other. For any thread. */
  public Stream<X509Certificate> memberCertificates() {
    return context.security().memberCertificates();
  }

  /** The dates of the certificates for other members. For any thread. */
  public Validity validity() {
    return context.security().validity();
  }

  /** The connections with learners; for any thread. */
  public List<LearnerTraffic> learners() {
    return quorum.traffic();
  }

  /** The traffic with a member; for any thread. */
  public PeerMetrics metricsOf(long sid) {
    return quorum.metricsOf(sid);
  }

  /** Asks all other members, and gives the ids of those that don't answer. */
  public CompletableFuture<List<Long>> findSilentMembers() {
    SortedMap<Long, CompletableFuture<Boolean>> probes = new TreeMap<>();
    for (long sid : settings.members().keySet()) {
      if (sid != settings.sid()) {
        Route route = election.peers().location(sid).route(settings.electionAddresses(sid));
        probes.put(sid, SilenceProbe.start(context, sid, route));
      }
    }
    return CompletableFuture.allOf(probes.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(all ->
            probes.entrySet().stream()
                .filter(each -> each.getValue().join())
                .map(Map.Entry::getKey)
                .toList());
  }

  // --- for the replica

  @Override
  public boolean isListening() {
    return election.peers().hasBegun();
  }

  @Override
  public boolean hasHandshakes() {
    return election.hasHandshakes() || shared != null && shared.hasHandshakes();
  }

  @Override
  public void hasLeader(boolean has) {
    if (shared != null) {
      shared.hasLeader(has);
    }
  }

  @Override
  public void probe(long sid) {
    election.peers().probe(sid);
  }

  @Override
  public boolean isLocated(long sid) {
    return election.peers().isLocated(sid);
  }

  @Override
  public void sendNotification(long sid, Notification notification) {
    election.peers().send(sid, notification);
  }

  @Override
  public void connect(long link, long sid) {
    quorum.connect(link, sid);
  }

  @Override
  public void connectToObserverMaster(long link, long sid) {
    quorum.connectToObserverMaster(link, sid);
  }

  /**
   * As in ZooKeeper, the port is open only while there is a leader to forward to, so that an
   * observer tries the next server at once.
   */
  @Override
  public void hostObservers(boolean isOpen) {
    observerListeners.forEach(PortBinding::close);
    observerListeners.clear();
    if (isOpen) {
      List<HostPort> addresses = settings.observerMasterAddresses(settings.sid());
      observerListeners.addAll(
          listeners(addresses, quorum::accepted, TRY_FOR_EVER, "The port is observerMasterPort"));
      observerListeners.forEach(PortBinding::begin);
    }
  }

  @Override
  public void send(long link, QuorumPacket packet) {
    if (packet.is(QuorumPacketType.DIFF) || packet.is(QuorumPacketType.TRUNC)) {
      parts.recorder().count(Counter.DIFF_COUNT);
    }
    quorum.send(link, packet);
  }

  @Override
  public long roomBytes(long link) {
    return quorum.roomBytes(link);
  }

  @Override
  public boolean sendSnapshot(long link) {
    OutgoingSnapshot snapshot = parts.outgoingSnapshots().get();
    if (snapshot == null) {
      return false;
    }
    parts.recorder().count(Counter.SNAP_COUNT);
    quorum.send(link, snapshot);
    return true;
  }

  @Override
  public void flushLinks() {
    quorum.pump();
  }

  @Override
  public void flushHeartbeats() {
    quorum.pumpWithoutSnapshots();
  }

  @Override
  public void setReading(long link, boolean isReading) {
    quorum.setReading(link, isReading);
  }

  @Override
  public void nextConfiguration(@Nullable Membership next) {
    MembershipFiles files = files();
    files.next(next);
    members(files.members());
  }

  @Override
  public void currentConfiguration(Membership current) {
    MembershipFiles files = files();
    files.current(current);
    members(files.members());
  }

  private MembershipFiles files() {
    MembershipFiles files = parts.configuration();
    if (files == null) {
      throw new IllegalStateException("the members of this ensemble don't change");
    }
    return files;
  }

  /**
   * The members have changed: new ones are connected to, removed ones are disconnected. Quorum
   * connections remain. If this server has other addresses now, it listens there.
   */
  void members(SortedMap<Long, EnsembleServer> members) {
    settings = settings.withMembers(members);
    context.security().members(settings);
    context.source().membersChanged(settings);
    context.encryption().membersChanged();
    election.membersChanged();
    listenWhereConfigured();
  }

  @Override
  public void close(long link, String why) {
    quorum.close(link, why);
  }

  /** Closes all connections. The inbox isn't called any more. */
  public void stop() {
    context
        .loop()
        .submit(() -> {
          electionListeners.forEach(PortBinding::close);
          quorumListeners.forEach(PortBinding::close);
          hostObservers(false);
          election.close();
          quorum.close();
          if (shared != null) {
            shared.close();
          }
        })
        .awaitUninterruptibly(1, TimeUnit.SECONDS);
    context.hosts().close();
    context.security().close();
  }
}
