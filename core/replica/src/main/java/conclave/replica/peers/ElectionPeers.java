package conclave.replica.peers;

import conclave.protocol.ElectionGreeting;
import conclave.protocol.HostPort;
import conclave.protocol.Notification;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** One election connection with every other member, and the table of where each member is. */
public final class ElectionPeers {
  /**
   * @param sid this server's id
   * @param redialMs the longest pause between attempts to reach an absent member
   */
  public record Settings(long sid, int cnxTimeoutMs, int redialMs) {}

  /** A member of the current or of a pending configuration. */
  public record Listed(List<HostPort> electionAddresses, boolean isObserver) {}

  /** How many servers outside the configuration may take part in elections. */
  private static final int MAX_NON_MEMBERS = 16;

  final Settings settings;
  final PeerRuntime runtime;
  final ElectionSockets sockets;
  final OwnListing ownListing;
  private final SuccessorNotices notices;
  private final Map<Long, ElectionPeer> members = new TreeMap<>();
  private final LinkedHashMap<Long, ElectionPeer> nonMembers = new LinkedHashMap<>();

  /** Where the last removed members listen, which may not be the address that they connect from. */
  private final LinkedHashMap<Long, List<HostPort>> removed = new LinkedHashMap<>();

  private SortedMap<Long, Listed> listed;
  private boolean hasBegun;
  private long nextAnonymous = -1;

  public ElectionPeers(
      Settings settings,
      SortedMap<Long, Listed> listed,
      PeerRuntime runtime,
      ElectionSockets sockets) {
    this.settings = settings;
    this.listed = listed;
    this.runtime = runtime;
    this.sockets = sockets;
    this.ownListing = new OwnListing(settings.sid(), this::ownAddresses, sockets);
    this.notices = new SuccessorNotices(settings.sid(), runtime, sockets);
    listed.forEach(this::list);
  }

  private List<HostPort> ownAddresses() {
    Listed own = listed.get(settings.sid());
    return own == null ? List.of() : own.electionAddresses();
  }

  /** Connects to all members with which notifications must be exchanged. */
  public void begin() {
    hasBegun = true;
    members.values().forEach(this::wantIfUseful);
  }

  public boolean hasBegun() {
    return hasBegun;
  }

  /** Whether a server's process runs, and its first notification is still to come. */
  public boolean hasHandshakes() {
    return Stream.concat(members.values().stream(), nonMembers.values().stream())
        .anyMatch(ElectionPeer::isInHandshake);
  }

  private void wantIfUseful(ElectionPeer peer) {
    // Two observers needn't exchange notifications.
    if (!isObserver(settings.sid()) || !isObserver(peer.sid())) {
      peer.want();
    }
  }

  private boolean isObserver(long sid) {
    Listed member = listed.get(sid);
    return member != null && member.isObserver();
  }

  /** Updates the members. A connected server that becomes a member starts over as one. */
  public void membersChanged(SortedMap<Long, Listed> changed) {
    listed = changed;
    for (ElectionPeer peer : List.copyOf(members.values())) {
      if (!changed.containsKey(peer.sid())) {
        members.remove(peer.sid());
        rememberRemoved(peer);
        peer.close();
      }
    }
    changed.forEach(this::list);
    members.values().forEach(this::wantIfUseful);
  }

  private void list(long sid, Listed member) {
    ElectionPeer peer = members.get(sid);
    if (peer != null) {
      peer.addresses(member.electionAddresses());
    } else if (sid != settings.sid()) {
      members.put(sid, new ElectionPeer(this, sid, member.electionAddresses(), false));
      ElectionPeer nonMember = nonMembers.remove(sid);
      if (nonMember != null) {
        nonMember.close();
      }
    }
  }

  private void rememberRemoved(ElectionPeer peer) {
    if (removed.size() >= MAX_NON_MEMBERS) {
      removed.remove(removed.keySet().iterator().next());
    }
    removed.put(peer.sid(), peer.addresses());
  }

  public void probe(long sid) {
    ElectionPeer peer = members.get(sid);
    if (peer != null) {
      peer.probe();
    }
  }

  public void send(long to, Notification notification) {
    notices.sent(notification);
    ElectionPeer peer = members.getOrDefault(to, nonMembers.get(to));
    if (peer != null) {
      peer.send(notification);
    }
  }

  // --- where the members are

  /** Returns a member's entry in the table; an empty one for any other server. */
  public MemberLocation location(long sid) {
    ElectionPeer member = members.get(sid);
    return member == null ? new MemberLocation() : member.location();
  }

  /** Whether the member has an election connection, at an address where it would be dialled. */
  public boolean isLocated(long sid) {
    ElectionPeer member = members.get(sid);
    return member != null && member.isLocated();
  }

  /** Whether a server with an id is a member, or is connected for elections. */
  public boolean isMemberOrCaller(long sid) {
    ElectionPeer caller = nonMembers.get(sid);
    return members.containsKey(sid) || sid >= 0 && caller != null && caller.isConnected();
  }

  /** Whether an address is the configured one of any member. */
  boolean isHostOfMember(String address) {
    return members.values().stream().anyMatch(member -> member.location().isConfiguredAt(address));
  }

  // --- incoming connections

  /** Takes over an incoming connection. */
  public void greeted(ElectionChannel connection, ElectionGreeting said) {
    long claimed = said.serverId();
    ElectionPeer member = members.get(claimed);
    if (member == null && claimed >= 0 && claimed != ElectionGreeting.ANONYMOUS) {
      runtime.report(listener -> listener.calledByUnlisted(claimed));
    }
    if (member != null) {
      List<HostPort> listensAt = claimedAddresses(connection, said);
      if (!member.isConfiguredAt(connection, listensAt)) {
        notices.claimedElsewhere(claimed, connection, listensAt);
      }
      member.claimed(connection, listensAt);
    } else if (claimed == ElectionGreeting.ANONYMOUS) {
      addNonMember(nextAnonymous--, List.of()).claimed(connection, List.of());
    } else if (claimed == settings.sid()) {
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
      ElectionChannel connection, ElectionGreeting said) {
    return said.addresses().stream()
        .map(address -> new HostPort(connection.address(), address.port()))
        .distinct()
        .toList();
  }

  private ElectionPeer addNonMember(long sid, List<HostPort> addresses) {
    if (nonMembers.size() >= MAX_NON_MEMBERS) {
      ElectionPeer oldest = nonMembers.values().iterator().next();
      nonMembers.remove(oldest.sid());
      oldest.close();
    }
    ElectionPeer peer = new ElectionPeer(this, sid, addresses, true);
    nonMembers.put(sid, peer);
    return peer;
  }

  void forget(ElectionPeer nonMember) {
    nonMembers.remove(nonMember.sid(), nonMember);
  }

  public void close() {
    List<ElectionPeer> all = new ArrayList<>(members.values());
    all.addAll(nonMembers.values());
    all.forEach(ElectionPeer::close);
  }
}
