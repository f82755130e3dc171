package conclave.replica.peers;

import conclave.protocol.HostPort;
import conclave.protocol.Notification;
import conclave.protocol.ServerState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Another server, with the only election connection to it.
 *
 * <p>The server with the larger id opens the connection. If the other one connects, this is only a
 * request to connect back: it sends its greeting and closes the connection.
 *
 * <p>TCP doesn't prove a server's identity. So if another connection claims to be a peer that is
 * already connected, it doesn't replace the existing connection, unlike in ZooKeeper. Instead, this
 * server asks the existing connection a question that every server answers at once. Only if there
 * is no answer does the new connection replace it. But a connection from the peer's configured
 * address replaces one from elsewhere immediately.
 */
final class ElectionPeer implements ElectionChannel.Receiver {
  private static final int FIRST_PAUSE_MS = 50;
  private static final int LONGEST_PAUSE_MS = 3000;

  /** Gives the server with the larger id time to reconnect first. */
  private static final int HEAD_START_MS = 30;

  /** How long a server may take to answer on its election connection, unless cnxTimeout is less. */
  private static final int LONGEST_ANSWER_MS = 1000;

  /** A connection that ended sooner doesn't reset the pauses between attempts. */
  private static final long SHORT_LIFE_MS = 1_000;

  private enum Reported {
    NOTHING,
    UP,
    DOWN
  }

  private static final long FIND_INTERVAL_MS = 1_000;
  private static final int FIRST_FIND_PAUSE_MS = 1_000;
  private static final int LONGEST_FIND_PAUSE_MS = 600_000;
  private static final long CONTACT_INTERVAL_MS = 50;

  private final ElectionPeers peers;
  private final PeerRuntime runtime;
  private final ElectionSockets sockets;
  private final MemberLocation location = new MemberLocation();
  private final long sid;
  private final boolean opensConnection;
  private final boolean nonMember;
  private final int cnxTimeoutMs;
  private final BackOff pauses;
  private List<HostPort> addresses;
  private boolean wanted;

  private long nextFindMs;
  private long nextConfirmMs;
  private long nextContactMs;

  /** The election addresses in the peer's own greeting; empty unless they are needed. */
  private List<HostPort> greetingAddresses = List.of();

  /** Whether the connection was made to such an address instead of a configured one. */
  private boolean elsewhere;

  private @Nullable ElectionChannel connection;
  private long connectedMs;

  /** Another connection that claims to be this peer while it is connected. */
  private @Nullable ElectionChannel challenger;

  private ElectionSockets.@Nullable Attempt attempt;

  /** Whether the last attempt to connect has succeeded. */
  private boolean wasReached;

  private PeerRuntime.@Nullable Scheduled nextAttempt;
  private PeerRuntime.@Nullable Scheduled nextFind;
  private @Nullable Notification lastSent;
  private long questions;
  private boolean isProbing;
  private long notificationsHeard;

  /** Whether the connection has had a notification since it began, or since the last question. */
  private boolean hasAnswered;

  /** The connection on which a vote awaits an answer. */
  private @Nullable ElectionChannel awaited;

  private Reported reported = Reported.NOTHING;

  /** Whether the peer was removed or replaced by another object. */
  private boolean over;

  /**
   * @param nonMember whether it isn't in the configuration. Its connections aren't reported, and
   *     this server connects to it only on request.
   */
  ElectionPeer(ElectionPeers peers, long sid, List<HostPort> addresses, boolean nonMember) {
    this.peers = peers;
    this.runtime = peers.runtime;
    this.sockets = peers.sockets;
    this.sid = sid;
    this.addresses = addresses;
    this.nonMember = nonMember;
    this.opensConnection = sid >= 0 && sid < peers.settings.sid();
    this.cnxTimeoutMs = peers.settings.cnxTimeoutMs();
    this.nextFindMs = runtime.nowMs();
    this.nextContactMs = runtime.nowMs();
    this.nextConfirmMs = runtime.nowMs();
    this.pauses =
        new BackOff(
            FIRST_PAUSE_MS, Math.max(LONGEST_PAUSE_MS, peers.settings.redialMs()), runtime::draw);
  }

  @Override
  public long sid() {
    return sid;
  }

  MemberLocation location() {
    return location;
  }

  /** Whether the peer is connected, at an address where its quorum port would be dialled. */
  boolean isLocated() {
    return connection != null && (isDialled() || location.isAt(connection.address()));
  }

  private boolean isDialled() {
    return opensConnection && !nonMember && !elsewhere;
  }

  boolean isConnected() {
    return connection != null;
  }

  /** Whether the peer's process runs, and its first notification is still to come. */
  boolean isInHandshake() {
    return connection != null
        ? !hasAnswered
        : wasReached || attempt != null && attempt.hasReachedPort();
  }

  List<HostPort> addresses() {
    return addresses;
  }

  void addresses(List<HostPort> known) {
    if (!known.equals(addresses)) {
      addresses = known;
      location.forgetProof();
      find();
    }
  }

  private void findIfDue() {
    if (runtime.nowMs() - nextFindMs >= 0) {
      find();
    }
  }

  private void find() {
    nextFindMs = runtime.nowMs() + FIND_INTERVAL_MS;
    sockets.lookUp(addresses, location::resolved);
  }

  /** Starts to keep a connection open. */
  void want() {
    wanted = true;
    find();
    connect();
  }

  void send(Notification notification) {
    lastSent = notification;
    if (notification.state() == ServerState.LOOKING) {
      confirmAddress();
    }
    if (connection != null) {
      connection.send(notification);
      if (notification.state() == ServerState.LOOKING && !connection.limitsUnacknowledgedData()) {
        expectAnswer(connection);
      }
    }
  }

  /**
   * Ends an outgoing connection or attempt if the peer has left that address. A frozen process, or
   * another member, would keep it open.
   */
  private void confirmAddress() {
    if (runtime.nowMs() - nextConfirmMs < 0) {
      return;
    }
    nextConfirmMs = runtime.nowMs() + FIND_INTERVAL_MS;
    if (connection != null) {
      connection.confirmAddress();
    } else if (attempt != null) {
      attempt.confirmAddress();
    }
  }

  /** Probes the connection if nothing follows a vote, which TCP might repeat for many minutes. */
  @SuppressWarnings("ReferenceEquality")
  private void expectAnswer(ElectionChannel current) {
    if (awaited == current) {
      return;
    }
    awaited = current;
    long before = notificationsHeard;
    runtime.schedule(
        Math.min(LONGEST_ANSWER_MS, cnxTimeoutMs),
        () -> {
          awaited = null;
          if (connection == current && notificationsHeard == before) {
            probe();
          }
        });
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public void heard(ElectionChannel from, Notification notification) {
    if (from != connection) {
      return;
    }
    notificationsHeard++;
    hasAnswered = true;
    boolean isTrusted = isTrusted(from);
    if (!isTrusted && !nonMember) {
      findIfDue();
    }
    Notification usable = peers.ownListing.filter(notification, !nonMember, isTrusted);
    runtime.report(listener -> listener.notified(sid, usable));
    if (nonMember || usable.config() == null) {
      String address = from.address();
      runtime.report(listener -> listener.notifiedFromElsewhere(sid, address, notification));
    }
  }

  /**
   * Whether to accept this peer's view of the ensemble's configuration. It determines from which
   * servers this one takes data, so the peer must have authenticated or connect from a configured
   * address. ZooKeeper accepts it from any connection.
   */
  private boolean isTrusted(ElectionChannel from) {
    return isDialled()
        || from.isAuthenticated()
        || (nonMember ? peers.isHostOfMember(from.address()) : isAtConfiguredAddress(from));
  }

  private boolean isAtConfiguredAddress(ElectionChannel from) {
    return location.isConfiguredAt(from.address());
  }

  /** Whether a server has this peer's host and election port. */
  boolean isConfiguredAt(ElectionChannel from, List<HostPort> listensAt) {
    return isAtConfiguredAddress(from)
        && listensAt.stream()
            .anyMatch(said -> addresses.stream().anyMatch(own -> own.port() == said.port()));
  }

  // --- outgoing connections

  private void connect() {
    if (connection != null || attempt != null || over) {
      return;
    }
    cancelNextAttempt();
    if (!addresses.isEmpty()) {
      dial(location.electionRoute(addresses), false);
    }
  }

  private void dial(Route route, boolean isFromGreeting) {
    attempt =
        sockets.dial(
            sid,
            route,
            addresses.get(0).host(),
            !opensConnection,
            new Dialled(route, isFromGreeting));
  }

  private final class Dialled implements ElectionSockets.Outcome {
    private final Route route;
    private final boolean isFromGreeting;

    Dialled(Route route, boolean isFromGreeting) {
      this.route = route;
      this.isFromGreeting = isFromGreeting;
    }

    @Override
    public void connected(ElectionChannel channel) {
      attempt = null;
      wasReached = true;
      elsewhere = isFromGreeting;
      establish(channel);
    }

    /** The peer's handshake takes as long as this one did, and another request would delay it. */
    @Override
    public void requested(int handshakeMs) {
      attempt = null;
      wasReached = true;
      if (wanted && nextAttempt == null) {
        attemptIn(pauses.nextPauseMs() + Math.min(2 * handshakeMs, cnxTimeoutMs));
      }
    }

    /** A member that has moved may vote from the address of its greeting, even without proof. */
    @Override
    public void failed(String why) {
      boolean isAbsent = attempt != null && !attempt.hasReachedPort();
      attempt = null;
      List<HostPort> said = greetingAddresses;
      greetingAddresses = List.of();
      if (said.isEmpty() || said.equals(route.named())) {
        unreachable(why, isAbsent ? peers.settings.redialMs() : LONGEST_PAUSE_MS);
      } else {
        dial(Route.byName(said), true);
      }
    }

    @Override
    public void refused(String why) {
      attempt = null;
      unreachable(why, LONGEST_PAUSE_MS);
    }
  }

  private void cancelAttempt() {
    if (attempt != null) {
      attempt.cancel();
      attempt = null;
    }
  }

  /** An absent server may start empty, and listens only briefly. Failing handshakes cost more. */
  private void unreachable(String why, int longestPauseMs) {
    wasReached = false;
    location.forgetProof();
    reportDown(why);
    if (wanted && nextAttempt == null) {
      attemptIn(Math.min(longestPauseMs, pauses.nextPauseMs()));
    }
  }

  private void attemptIn(int pauseMs) {
    nextAttempt =
        runtime.schedule(
            pauseMs,
            () -> {
              nextAttempt = null;
              connect();
            });
  }

  private void cancelNextAttempt() {
    if (nextAttempt != null) {
      nextAttempt.cancel();
      nextAttempt = null;
    }
  }

  // --- incoming connections

  /**
   * Handles an incoming connection that claims to be this peer.
   *
   * @param listensAt where to connect back if its known addresses fail
   */
  void claimed(ElectionChannel incoming, List<HostPort> listensAt) {
    if (opensConnection) {
      askedToConnect(incoming, listensAt);
    } else if (!incoming.isOpen()) {
      // The connection ended during authentication.
      return;
    } else if (connection == null) {
      establish(incoming);
    } else if (isAtConfiguredAddress(incoming) && !isTrusted(connection)) {
      replace(connection, incoming);
    } else {
      challenge(incoming, connection);
    }
  }

  private void askedToConnect(ElectionChannel request, List<HostPort> listensAt) {
    boolean hasMoved = provesMembership(request) && location.prove(request.address());
    request.close();
    confirmAddress();
    if (connection == null) {
      greetingAddresses = listensAt;
      if (hasMoved) {
        // The old address may drop packets until cnxTimeout.
        cancelAttempt();
      }
      connectBack();
    } else if (hasMoved) {
      probe(Math.min(LONGEST_ANSWER_MS, cnxTimeoutMs));
    } else if (!hasContactedRecently()) {
      resendLast(connection);
      // The request may have crossed a new connection. An old one may be dropped by a firewall,
      // and TCP stops its own probes while the notification is unacknowledged.
      if (runtime.nowMs() - connectedMs > cnxTimeoutMs) {
        probe(Math.min(LONGEST_ANSWER_MS, cnxTimeoutMs));
      }
    }
  }

  private boolean provesMembership(ElectionChannel incoming) {
    return !nonMember && incoming.provesMember(addresses);
  }

  /**
   * The peer is running, so connect now. The rate is limited, because anyone can send such
   * requests.
   */
  private void connectBack() {
    if (attempt != null) {
      return;
    }
    if (!hasContactedRecently()) {
      connect();
    } else if (nextAttempt == null) {
      attemptIn(FIRST_PAUSE_MS);
    }
  }

  /** Whether this peer has asked for a connection recently; also records the present request. */
  private boolean hasContactedRecently() {
    if (runtime.nowMs() - nextContactMs < 0) {
      return true;
    }
    nextContactMs = runtime.nowMs() + CONTACT_INTERVAL_MS;
    return false;
  }

  private void challenge(ElectionChannel incoming, ElectionChannel current) {
    ElectionChannel before = openChallenger();
    if (before != null && isAtConfiguredAddress(before) && !isAtConfiguredAddress(incoming)) {
      refuse(incoming);
      return;
    }
    challenger = incoming;
    incoming.hold();
    if (before != null) {
      // The question is still open: further connections don't extend the time for the answer.
      before.close();
      return;
    }
    ask(current);
    int answerMs = Math.min(LONGEST_ANSWER_MS, cnxTimeoutMs);
    runtime.schedule(answerMs, () -> decide(current));
  }

  private @Nullable ElectionChannel openChallenger() {
    return challenger != null && challenger.isOpen() ? challenger : null;
  }

  private void ask(ElectionChannel current) {
    hasAnswered = false;
    if (lastSent != null) {
      current.send(lastSent.asQuestion(++questions));
      current.send(lastSent);
    }
  }

  /** Closes the connection unless the peer answers within cnxTimeout. */
  void probe() {
    probe(cnxTimeoutMs);
  }

  @SuppressWarnings("ReferenceEquality")
  private void probe(int answerMs) {
    ElectionChannel current = connection;
    if (current == null || isProbing || openChallenger() != null || lastSent == null) {
      return;
    }
    isProbing = true;
    ask(current);
    runtime.schedule(
        answerMs,
        () -> {
          isProbing = false;
          if (connection == current && !hasAnswered && openChallenger() == null) {
            current.close();
          }
        });
  }

  @SuppressWarnings("ReferenceEquality")
  private void decide(ElectionChannel asked) {
    ElectionChannel next = openChallenger();
    if (next == null || connection == null) {
      return;
    }
    challenger = null;
    if (connection == asked && !hasAnswered) {
      replace(asked, next);
    } else {
      refuse(next);
    }
  }

  private void refuse(ElectionChannel incoming) {
    incoming.refuse("it claims to be server " + sid + ", which is already connected");
  }

  private void replace(ElectionChannel former, ElectionChannel by) {
    disconnect(former);
    former.refuse(
        ("it claimed to be server %s, which has now connected from its own address or instead of a"
                + " silent connection")
            .formatted(sid));
    reportDown("replaced by another connection");
    establish(by);
  }

  private void resendLast(ElectionChannel current) {
    if (lastSent != null) {
      current.send(lastSent);
    }
  }

  // --- the connection

  private void establish(ElectionChannel established) {
    connection = established;
    greetingAddresses = List.of();
    connectedMs = runtime.nowMs();
    hasAnswered = false;
    if (!opensConnection && provesMembership(established)) {
      location.prove(established.address());
    } else if (!opensConnection || !location.isProvedAt(established.address())) {
      location.forgetProof();
    }
    // A request to connect back would make a ZooKeeper server reconnect.
    cancelAttempt();
    cancelNextAttempt();
    findUntilConfigured(established, FIRST_FIND_PAUSE_MS);
    established.belongTo(this);
    if (reported != Reported.UP && !nonMember) {
      reported = Reported.UP;
      sockets.logState(sid, "is connected for elections");
      runtime.report(listener -> listener.peerLinkUp(sid));
    }
    // The last notification may have been lost with the previous connection or a previous process.
    resendLast(established);
    if (!established.isOpen()) {
      lost(established);
    }
  }

  /**
   * The host's address may have changed, and the name servers may learn that later. The last answer
   * must be right before they fail.
   */
  @SuppressWarnings("ReferenceEquality")
  private void findUntilConfigured(ElectionChannel from, int pauseMs) {
    if (connection != from || isAtConfiguredAddress(from)) {
      return;
    }
    findIfDue();
    if (pauseMs <= LONGEST_FIND_PAUSE_MS) {
      nextFind = runtime.schedule(pauseMs, () -> findUntilConfigured(from, 2 * pauseMs));
    }
  }

  private void disconnect(ElectionChannel former) {
    connection = null;
    if (location.isProvedAt(former.address())) {
      location.forgetProof();
    }
    if (nextFind != null) {
      nextFind.cancel();
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public void lost(ElectionChannel which) {
    if (which != connection) {
      return;
    }
    disconnect(which);
    reportDown("the connection was closed");
    ElectionChannel next = openChallenger();
    if (next != null) {
      challenger = null;
      establish(next);
      return;
    }
    if (nonMember) {
      peers.forget(this);
      return;
    }
    if (runtime.nowMs() - connectedMs > SHORT_LIFE_MS) {
      pauses.reset();
    }
    if (wanted && nextAttempt == null) {
      attemptIn(pauses.nextPauseMs() / 2 + (opensConnection ? 0 : HEAD_START_MS));
    }
  }

  /** Logged once, not for each attempt to reconnect. */
  private void reportDown(String why) {
    if (reported != Reported.DOWN && !nonMember) {
      reported = Reported.DOWN;
      sockets.logState(sid, "is not connected for elections: " + why);
      runtime.report(listener -> listener.peerLinkDown(sid));
    }
  }

  void close() {
    over = true;
    wanted = false;
    cancelNextAttempt();
    cancelAttempt();
    if (challenger != null) {
      challenger.close();
    }
    if (connection != null) {
      connection.close();
    }
  }
}
