package conclave.server.quorum;

import conclave.consensus.members.FoundingRule;
import conclave.protocol.ElectionGreeting;
import conclave.protocol.HostPort;
import conclave.protocol.JuteWriter;
import conclave.replica.peers.ElectionPeers;
import conclave.replica.peers.ElectionSockets;
import conclave.replica.peers.Route;
import conclave.server.admin.LogRate;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sockets of the election port, about which {@link ElectionPeers} decides. On the event loop
 * only.
 */
final class ElectionPort implements ElectionSockets {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionPort.class);
  private static final int LINES_AT_ONCE = 6;

  private final PeerTransport context;
  private final BooleanSupplier seeksEnsemble;
  private final Consumer<String> exit;
  private final ElectionPeers peers;
  private final UnidentifiedConnections unidentified;
  private final RefusalNotices notices;
  private final Map<Long, LogRate> lines = new HashMap<>();
  private final Map<Long, String> unloggedStates = new HashMap<>();
  private byte[] greeting;

  ElectionPort(PeerTransport context, BooleanSupplier seeksEnsemble, Consumer<String> exit) {
    QuorumSettings settings = context.settings();
    this.context = context;
    this.seeksEnsemble = seeksEnsemble;
    this.exit = exit;
    this.unidentified = new UnidentifiedConnections(context);
    this.notices = new RefusalNotices(context);
    this.greeting = encodeGreeting(settings);
    this.peers =
        new ElectionPeers(
            new ElectionPeers.Settings(
                settings.sid(), settings.sockets().cnxTimeoutMs(), FoundingRule.REDIAL_MS),
            listed(settings),
            context,
            this);
  }

  private static SortedMap<Long, ElectionPeers.Listed> listed(QuorumSettings settings) {
    SortedMap<Long, ElectionPeers.Listed> all = new TreeMap<>();
    settings
        .members()
        .forEach((sid, server) ->
            all.put(
                sid, new ElectionPeers.Listed(settings.electionAddresses(sid), server.observer())));
    return all;
  }

  private static byte[] encodeGreeting(QuorumSettings settings) {
    List<HostPort> own = settings.electionAddresses(settings.sid());
    boolean several = settings.sockets().multiAddressEnabled();
    JuteWriter out = new JuteWriter();
    new ElectionGreeting(
            several ? ElectionGreeting.MANY_ADDRESSES : ElectionGreeting.ONE_ADDRESS,
            settings.sid(),
            several ? own : own.subList(0, 1))
        .write(out);
    return out.toByteArray();
  }

  ByteBuf greeting() {
    return Unpooled.wrappedBuffer(greeting);
  }

  ElectionPeers peers() {
    return peers;
  }

  RefusalNotices notices() {
    return notices;
  }

  boolean hasHandshakes() {
    return !unidentified.all().isEmpty() || peers.hasHandshakes();
  }

  void membersChanged() {
    QuorumSettings changed = context.settings();
    if (changed.members().containsKey(changed.sid())) {
      greeting = encodeGreeting(changed);
    }
    peers.membersChanged(listed(changed));
  }

  void close() {
    peers.close();
    unidentified.all().forEach(Channel::close);
  }

  // --- incoming connections

  void accepted(Channel channel) {
    notices.sendIfWithdrawn(channel);
    ElectionConnection connection = new ElectionConnection(this, context, channel);
    channel.pipeline().addLast(connection);
    unidentified.add(
        channel,
        context.settings().greetingTimeoutMs(),
        why -> timeOut(connection, why),
        context::refuse);
  }

  private static void timeOut(ElectionConnection connection, String why) {
    if (!connection.acceptUnauthenticated()) {
      connection.refuse(why);
    }
  }

  void greeted(ElectionConnection connection, ElectionGreeting said) {
    unidentified.remove(connection.channel());
    if (context.settings().members().containsKey(said.serverId())) {
      context.encryption().greeted(said.serverId(), connection.channel());
    }
    peers.greeted(connection, said);
  }

  // --- for the peers

  @Override
  public void lookUp(List<HostPort> hosts, Consumer<Set<String>> found) {
    Set<String> all = new HashSet<>();
    for (HostPort host : hosts) {
      context.whenFound(
          context.hosts().addresses(host.host()).fresh(),
          addresses -> {
            addresses.forEach(address -> all.add(address.getHostAddress()));
            found.accept(all);
          });
    }
  }

  @Override
  public ElectionSockets.Attempt dial(
      long sid, Route route, String host, boolean isRequest, ElectionSockets.Outcome outcome) {
    return new ElectionAttempt(this, context, sid, route, host, isRequest, outcome).start();
  }

  /** Combines frequent changes. After at most a second, the last line is correct. */
  @Override
  public void logState(long sid, String state) {
    if (unloggedStates.put(sid, state) == null) {
      logLatestState(sid);
    }
  }

  private void logLatestState(long sid) {
    if (lines.computeIfAbsent(sid, any -> new LogRate(context.nanoClock(), LINES_AT_ONCE)).next()
        >= 0) {
      LOG.info("Server {} {}", sid, unloggedStates.remove(sid));
    } else {
      context.after(1000, () -> logLatestState(sid));
    }
  }

  @Override
  public void warn(String message) {
    LOG.warn(message);
  }

  @Override
  public boolean seeksEnsemble() {
    return seeksEnsemble.getAsBoolean();
  }

  @Override
  public void exit(String message) {
    exit.accept(message);
  }
}
