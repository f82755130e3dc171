package conclave.server.quorum;

import conclave.protocol.HostPort;
import conclave.protocol.LearnerInfo;
import conclave.protocol.QuorumPacket;
import conclave.replica.peers.BackOff;
import conclave.replica.peers.ElectionPeers;
import conclave.replica.peers.LearnerAdmission;
import conclave.server.admin.LogRate;
import conclave.server.loop.OutgoingSnapshot;
import conclave.server.transport.DescriptorBudget;
import conclave.storage.snapshot.ReceivedSnapshot;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.netty.util.collection.LongObjectHashMap;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The quorum port: connections from learners, and one to the leader. The port is also open while
 * this server isn't leading, so that a learner that is faster than its leader needn't retry. On the
 * event loop only.
 */
final class QuorumPort {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumPort.class);

  /** Limits connected learners that aren't in the configuration. */
  private static final int MAX_NON_MEMBERS = 1000;

  private static final int LINES_AT_ONCE = 20;

  private static final int READ_BUFFER_BYTES = 64 << 10;
  private static final int FIRST_PAUSE_MS = 10;

  /** For connecting to a leader: a new one may not be listening yet. */
  private static final int MOST_ATTEMPTS = 9;

  private static final AttributeKey<SaslAcceptance> LOGIN =
      AttributeKey.valueOf(QuorumPort.class, "login");

  private final PeerTransport context;
  private final Map<Long, PeerMetrics> metrics = new ConcurrentHashMap<>();
  private final IncomingSnapshots incomingSnapshots;
  private final Executor deleting;
  private final ElectionPeers peers;
  private final LearnerAdmission admission;
  private final LongObjectHashMap<PeerLink> links = new LongObjectHashMap<>();

  /** Statistics by connection, for all threads. */
  private final Map<Long, LearnerTraffic> traffic = new ConcurrentHashMap<>();

  private final UnidentifiedConnections unidentified;
  private final List<PeerLink> dirty = new ArrayList<>();
  private final LogRate closedLinks;

  /** Why each server was last refused, until a connection of it is accepted. */
  private final Map<Long, String> refusals = new HashMap<>();

  /** The addresses that could not be reached at the last attempt. */
  private final Set<List<HostPort>> unreachable = new HashSet<>();

  private final PacketEncoder encoder = new PacketEncoder();
  private final byte[] readBuffer = new byte[READ_BUFFER_BYTES];
  private long nextLink = 1;

  /** Learners that weren't members when they connected. */
  private final Set<PeerLink> others = new HashSet<>();

  QuorumPort(
      PeerTransport context,
      IncomingSnapshots incomingSnapshots,
      Executor deleting,
      ElectionPeers peers) {
    this.context = context;
    this.unidentified = new UnidentifiedConnections(context);
    this.incomingSnapshots = incomingSnapshots;
    this.deleting = deleting;
    this.peers = peers;
    this.admission = new LearnerAdmission(context, peers, context.settings().heardWithinMs());
    this.closedLinks = new LogRate(context.nanoClock(), LINES_AT_ONCE);
  }

  // --- connections from learners

  void accepted(Channel channel) {
    PeerLink link = new PeerLink(this, context, nextLink++, false);
    unidentified.add(channel, context.settings().greetingTimeoutMs(), QuorumPort::refuse);
    SaslAcceptance acceptance = context.security().newAcceptance(channel);
    if (acceptance != null) {
      channel.attr(LOGIN).set(acceptance);
      channel
          .pipeline()
          .addLast(
              new SaslServerHandler(
                  acceptance, context.settings().sid(), why -> refuse(channel, why)));
    }
    link.opened(channel);
  }

  private static void refuse(Channel channel, String why) {
    PeerLink link = channel.pipeline().get(PeerLink.class);
    if (link != null) {
      link.refuse(why);
    }
  }

  /** Handles a learner's first packet, with its server id. */
  void introduced(PeerLink link, LearnerTraffic statistics, boolean isObserver) {
    Channel channel = link.channel();
    if (channel != null) {
      unidentified.remove(channel);
    }
    links.put(link.id(), link);
    traffic.put(link.id(), statistics);
    if (!context.settings().members().containsKey(link.sid())) {
      if (others.size() >= MAX_NON_MEMBERS) {
        link.refuse("there are " + others.size() + " observers outside the configuration already");
      } else if (others.size() >= DescriptorBudget.FOR_NON_MEMBERS
          && channel != null
          && !context.descriptors().clients().takeFor(channel)) {
        link.refuse("the limit for open files (ulimit -n) allows no further follower or observer");
      } else {
        others.add(link);
        admitOther(link, isObserver);
      }
    } else {
      admission.introduced(link);
    }
  }

  /**
   * Members, and followers that wait to be added, may be behind NAT. Any other learner needs a
   * certificate, a login or an allowed host.
   */
  private void admitOther(PeerLink link, boolean isObserver) {
    Channel channel = Objects.requireNonNull(link.channel());
    SaslAcceptance login = channel.attr(LOGIN).get();
    if (!isObserver
        || peers.isMemberOrCaller(LearnerInfo.withoutVote(link.sid()))
        || context.security().hasTrustedCertificate(channel)
        || login != null && login.isProven()
        || isFromConnectedMembersHost(channel)) {
      link.admit();
      return;
    }
    link.hold();
    AllowedHosts.include(addressOf(channel), context)
        .thenAcceptAsync(isAllowed -> hostChecked(link, isAllowed), context.loop());
  }

  /** A host's connections may come from another address than that in its server.N line. */
  private boolean isFromConnectedMembersHost(Channel channel) {
    return links.values().stream()
        .filter(link -> context.settings().members().containsKey(link.sid()))
        .map(PeerLink::channel)
        .anyMatch(ofMember ->
            ofMember != null
                && ofMember.isActive()
                && addressOf(ofMember).equals(addressOf(channel)));
  }

  private static InetAddress addressOf(Channel channel) {
    return ((InetSocketAddress) channel.remoteAddress()).getAddress();
  }

  private static void hostChecked(PeerLink link, boolean isAllowed) {
    if (!isAllowed) {
      link.refuse(
          "it is a backup or an unlisted observer, and has neither a certificate nor a member's"
              + " address. To give it all data, add its host to quorum.allowedHosts");
    } else if (!link.isClosed()) {
      link.admit();
    }
  }

  /** Removes a closed connection. */
  void forget(PeerLink link) {
    traffic.remove(link.id());
    if (link.isAnswered() && !link.isOurs()) {
      refusals.remove(link.sid());
    }
    if (links.remove(link.id()) == null || others.remove(link)) {
      return;
    }
    if (!link.isOurs()) {
      admission.closed(link);
    } else if (link.owesAnswer()) {
      peers.location(link.sid()).unanswered(link.address());
    }
  }

  /** For any thread. */
  PeerMetrics metricsOf(long sid) {
    return metrics.computeIfAbsent(sid, id -> new PeerMetrics());
  }

  // --- commands of the replica

  void connect(long id, long sid) {
    String failure = "server " + sid + ": cannot connect to its quorum port";
    reach(id, sid, failure, context.settings().quorumAddresses(sid), MOST_ATTEMPTS);
  }

  void connectToObserverMaster(long id, long sid) {
    String failure = "server " + sid + ": cannot connect to its port for observers";
    reach(id, sid, failure, context.settings().observerMasterAddresses(sid), 1);
  }

  private void reach(
      long id, long sid, String failure, List<HostPort> addresses, int mostAttempts) {
    PeerLink link = new PeerLink(this, context, id, true);
    link.identify(sid);
    links.put(id, link);
    new Connecting(link, sid, failure, addresses, mostAttempts).attempt();
  }

  /** Attempts to connect to a leader, or to a follower that serves observers. */
  private final class Connecting implements Connector.Outcome {
    private final PeerLink link;
    private final long sid;
    private final String failure;
    private final List<HostPort> addresses;
    private final int mostAttempts;
    private final BackOff pauses =
        new BackOff(FIRST_PAUSE_MS, context.settings().connectRetryMs(), context.random());
    private final long deadlineNanos =
        context.nanos() + TimeUnit.MILLISECONDS.toNanos(context.settings().connectLimitMs());
    private int attempts;
    private @Nullable Connector latest;

    Connecting(
        PeerLink link, long sid, String failure, List<HostPort> addresses, int mostAttempts) {
      this.link = link;
      this.sid = sid;
      this.failure = failure;
      this.addresses = addresses;
      this.mostAttempts = mostAttempts;
    }

    void attempt() {
      if (link.isClosed()) {
        return;
      }
      attempts++;
      long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - context.nanos());
      int timeoutMs =
          (int) Math.max(1, Math.min(leftMs, context.settings().sockets().cnxTimeoutMs()));
      latest =
          new Connector(context, sid, timeoutMs, this)
              .withHandshakesUpTo((int) leftMs)
              .trustingLastAddresses(peers.isLocated(sid));
      link.opening(latest.connect(peers.location(sid).route(addresses)));
    }

    @Override
    public void handshakeBegun(Channel channel) {
      context.report(listener -> listener.leaderReached(link.id()));
    }

    @Override
    public void connected(Channel channel) {
      handshakeBegun(channel);
      context
          .security()
          .prove(
              channel,
              addresses.get(0).host(),
              context.settings().greetingTimeoutMs(),
              refusal -> proven(channel, refusal));
    }

    private void proven(Channel channel, @Nullable String refusal) {
      if (link.isClosed()) {
        channel.close();
      } else if (refusal != null) {
        channel.close();
        failed(refusal);
      } else {
        unreachable.remove(addresses);
        context.report(listener -> listener.leaderConnected(link.id()));
        link.opened(channel);
      }
    }

    @Override
    public void failed(String why) {
      int pauseMs = pauses.nextPauseMs();
      boolean timeLeft = deadlineNanos - context.nanos() > TimeUnit.MILLISECONDS.toNanos(pauseMs);
      if (attempts < mostAttempts && timeLeft) {
        LOG.debug("{}, trying again: {}", failure, why);
        context.after(pauseMs, this::attempt);
      } else {
        if (!addresses.isEmpty() && unreachable.add(addresses)) {
          LOG.warn(
              "Cannot connect to the server at {}: {}. {}",
              Connector.show(addresses),
              why,
              latest == null || latest.hasAddress()
                  ? "Check that it runs, and open this port in the firewall."
                  : "Check its name and the name servers.");
        }
        link.fail(failure + ": " + why);
      }
    }
  }

  void send(long to, QuorumPacket packet) {
    PeerLink link = links.get(to);
    if (link != null) {
      link.send(packet);
      schedulePump(link);
    }
  }

  long roomBytes(long to) {
    PeerLink link = links.get(to);
    return link == null ? 0 : link.roomBytes();
  }

  void send(long to, OutgoingSnapshot snapshot) {
    PeerLink link = links.get(to);
    if (link == null) {
      snapshot.close();
    } else {
      link.send(snapshot);
      schedulePump(link);
    }
  }

  void setReading(long id, boolean isReading) {
    PeerLink link = links.get(id);
    Channel channel = link == null ? null : link.channel();
    if (channel != null) {
      channel.config().setAutoRead(isReading);
    }
  }

  void close(long id, String why) {
    PeerLink link = links.get(id);
    if (link != null) {
      if (link.isOurs()
          ? link.channel() != null
          : link.isAnswered() || isNewRefusal(link.sid(), why)) {
        logClosing(link, why);
      }
      link.close();
    }
  }

  /** Refused learners retry several times a second. */
  private boolean isNewRefusal(long sid, String why) {
    if (refusals.size() > MAX_NON_MEMBERS) {
      refusals.clear();
    }
    return !why.equals(refusals.put(sid, why));
  }

  private void logClosing(PeerLink link, String why) {
    long others = closedLinks.next();
    if (others >= 0) {
      LOG.info(
          "Closing the quorum connection with {}{}: {}.{}",
          link.isOurs() ? "" : "server " + link.sid() + " at ",
          String.valueOf(link.remote()).replaceFirst("^.*/", ""),
          why,
          others == 0 ? "" : " " + others + " more since the last such message.");
    }
  }

  private void schedulePump(PeerLink link) {
    if (link.makeDirty()) {
      dirty.add(link);
    }
  }

  /** Sends queued output. */
  void pump() {
    for (PeerLink link : dirty) {
      link.pump();
    }
    dirty.clear();
    encoder.release();
  }

  /** Sends queued output, except on connections with a snapshot. All stay dirty. */
  void pumpWithoutSnapshots() {
    for (PeerLink link : dirty) {
      link.pumpUnlessSnapshot();
    }
    encoder.release();
  }

  /** The connections with learners; for any thread. */
  List<LearnerTraffic> traffic() {
    return List.copyOf(traffic.values());
  }

  // --- for the connections

  IncomingSnapshots incomingSnapshots() {
    return incomingSnapshots;
  }

  void discard(ReceivedSnapshot unfinished) {
    deleting.execute(unfinished::close);
  }

  byte[] readBuffer() {
    return readBuffer;
  }

  PacketEncoder encoder() {
    return encoder;
  }

  void close() {
    List.copyOf(links.values()).forEach(PeerLink::close);
    unidentified.all().forEach(Channel::close);
  }
}
