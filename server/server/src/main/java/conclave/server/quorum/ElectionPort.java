package conclave.server.quorum;

import conclave.protocol.ElectionGreeting;
import conclave.protocol.HostPort;
import conclave.protocol.JuteWriter;
import conclave.protocol.Notification;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The election port: one connection with every other member, for notifications in both directions.
 * On the event loop only.
 */
final class ElectionPort implements QuorumPort.MemberAddresses {
  /** How many servers outside the configuration may take part in elections. */
  private static final int MAX_NON_MEMBERS = 16;

  private final PeerTransport context;
  private final OwnListing ownListing;
  private final SuccessorNotices notices;
  private final Map<Long, ElectionPeer> members = new HashMap<>();
  private final LinkedHashMap<Long, ElectionPeer> nonMembers = new LinkedHashMap<>();

  /** Where the last removed members listen, which may not be the address that they connect from. */
  private final LinkedHashMap<Long, List<HostPort>> removed = new LinkedHashMap<>();

  private final UnidentifiedConnections unidentified;
  private byte[] greeting;
  private boolean hasBegun;
  private long nextAnonymous = -1;

  ElectionPort(PeerTransport context, OwnListing ownListing) {
    QuorumSettings settings = context.settings();
    this.context = context;
    this.unidentified = new UnidentifiedConnections(context);
    this.ownListing = ownListing;
    this.greeting = encodeGreeting(settings);
    this.notices = new SuccessorNotices(context, this::greeting);
    for (long member : settings.members().keySet()) {
      if (member != settings.sid()) {
        members.put(
            member,
            new ElectionPeer(this, context, member, settings.electionAddresses(member), false));
      }
    }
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

  /** Connects to all members with which notifications must be exchanged. */
  void begin() {
    hasBegun = true;
    members.values().forEach(this::wantIfUseful);
  }

  OwnListing ownListing() {
    return ownListing;
  }

  boolean hasBegun() {
    return hasBegun;
  }

  boolean hasHandshakes() {
    return !unidentified.all().isEmpty()
        || Stream.concat(members.values().stream(), nonMembers.values().stream())
            .anyMatch(ElectionPeer::isInHandshake);
  }

  private void wantIfUseful(ElectionPeer peer) {
    var server = context.settings().members().get(peer.sid());
    // Two observers needn't exchange notifications.
    if (server != null && !(context.settings().isObserver() && server.observer())) {
      peer.want();
    }
  }

  /** Updates the members. A connected server that becomes a member starts over as one. */
  void membersChanged() {
    QuorumSettings changed = context.settings();
    if (changed.members().containsKey(changed.sid())) {
      greeting = encodeGreeting(changed);
    }
    for (ElectionPeer peer : List.copyOf(members.values())) {
      if (!changed.members().containsKey(peer.sid())) {
        members.remove(peer.sid());
        rememberRemoved(peer);
        peer.close();
      }
    }
    for (long sid : changed.members().keySet()) {
      if (sid == changed.sid()) {
        continue;
      }
      ElectionPeer peer = members.get(sid);
      if (peer == null) {
        ElectionPeer nonMember = nonMembers.remove(sid);
        peer = new ElectionPeer(this, context, sid, changed.electionAddresses(sid), false);
        members.put(sid, peer);
        if (nonMember != null) {
          nonMember.close();
        }
      } else {
        peer.addresses(changed.electionAddresses(sid));
      }
      wantIfUseful(peer);
    }
  }

  private void rememberRemoved(ElectionPeer peer) {
    if (removed.size() >= MAX_NON_MEMBERS) {
      removed.remove(removed.keySet().iterator().next());
    }
    removed.put(peer.sid(), peer.addresses());
  }

  void probe(long sid) {
    ElectionPeer peer = members.get(sid);
    if (peer != null) {
      peer.probe();
    }
  }

  void send(long to, Notification notification) {
    notices.sent(notification);
    ElectionPeer peer = members.getOrDefault(to, nonMembers.get(to));
    if (peer != null) {
      peer.send(notification);
    }
  }

  // --- incoming connections

  void accepted(Channel channel) {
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

  @Override
  public boolean isConnected(long sid) {
    ElectionPeer member = members.get(sid);
    return member != null && member.isConnected();
  }

  @Override
  public boolean isAtConfiguredAddress(long sid, @Nullable SocketAddress from) {
    ElectionPeer member = members.get(sid);
    return member != null && member.isAtConfiguredAddress(from);
  }

  /** Whether an address is the configured one of any member. */
  boolean isHostOfMember(@Nullable SocketAddress address) {
    return members.values().stream().anyMatch(member -> member.isAtConfiguredAddress(address));
  }

  void greeted(ElectionConnection connection, ElectionGreeting said) {
    unidentified.remove(connection.channel());
    long claimed = said.serverId();
    ElectionPeer member = members.get(claimed);
    if (member == null && claimed >= 0 && claimed != ElectionGreeting.ANONYMOUS) {
      context.report(listener -> listener.calledByUnlisted(claimed));
    }
    if (member != null) {
      context.encryption().greeted(claimed, connection.channel());
      List<HostPort> listensAt = claimedAddresses(connection, said);
      if (!member.isConfiguredAt(connection, listensAt)) {
        notices.claimedElsewhere(claimed, connection, listensAt);
      }
      member.claimed(connection, listensAt);
    } else if (claimed == ElectionGreeting.ANONYMOUS) {
      addNonMember(nextAnonymous--, List.of()).claimed(connection, List.of());
    } else if (claimed == context.settings().sid()) {
      connection.refuse(
          "it claims to be server %s, which is this one: two servers have the same myid"
              .formatted(claimed));
    } else if (claimed < 0) {
      connection.refuse("it claims to be server " + claimed + ", which isn't a valid id");
    } else {
      known(claimed, claimedAddresses(connection, said))
          .claimed(connection, removed.getOrDefault(claimed, List.of()));
    }
  }

  private ElectionPeer known(long sid, List<HostPort> address) {
    ElectionPeer peer = nonMembers.get(sid);
    if (peer == null) {
      return addNonMember(sid, address);
    }
    if (!peer.isConnected()) {
      peer.addresses(address);
    }
    return peer;
  }

  /**
   * Takes only the ports from the greeting. ZooKeeper connects to any address in it, so anyone can
   * make it connect anywhere.
   */
  private static List<HostPort> claimedAddresses(
      ElectionConnection connection, ElectionGreeting said) {
    InetSocketAddress remote = (InetSocketAddress) connection.channel().remoteAddress();
    return said.addresses().stream()
        .map(address -> new HostPort(remote.getAddress().getHostAddress(), address.port()))
        .distinct()
        .toList();
  }

  private ElectionPeer addNonMember(long sid, List<HostPort> addresses) {
    if (nonMembers.size() >= MAX_NON_MEMBERS) {
      ElectionPeer oldest = nonMembers.values().iterator().next();
      nonMembers.remove(oldest.sid());
      oldest.close();
    }
    ElectionPeer peer = new ElectionPeer(this, context, sid, addresses, true);
    nonMembers.put(sid, peer);
    return peer;
  }

  void forget(ElectionPeer nonMember) {
    nonMembers.remove(nonMember.sid(), nonMember);
  }

  ByteBuf greeting() {
    return Unpooled.wrappedBuffer(greeting);
  }

  void close() {
    List<ElectionPeer> all = new ArrayList<>(members.values());
    all.addAll(nonMembers.values());
    all.forEach(ElectionPeer::close);
    unidentified.all().forEach(Channel::close);
  }
}
