package conclave.server.quorum;

import conclave.consensus.members.FoundingRule;
import conclave.protocol.HostPort;
import conclave.protocol.Notification;
import conclave.protocol.ServerState;
import conclave.server.admin.LogRate;
import conclave.server.auth.QuorumTls;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
final class ElectionPeer {
  private static final int FIRST_PAUSE_MS = 50;
  private static final int LONGEST_PAUSE_MS = 3000;

  /** Gives the server with the larger id time to reconnect first. */
  private static final int HEAD_START_MS = 30;

  /** How long a server may take to answer on its election connection, unless cnxTimeout is less. */
  private static final int LONGEST_ANSWER_MS = 1000;

  /** A connection that ended sooner doesn't reset the pauses between attempts. */
  private static final long SHORT_LIFE_NANOS = 1_000_000_000L;

  private enum Reported {
    NOTHING,
    UP,
    DOWN
  }

  private static final Logger LOG = LoggerFactory.getLogger(ElectionPort.class);
  private static final int LINES_AT_ONCE = 6;

  private static final long FIND_INTERVAL_NANOS = 1_000_000_000L;
  private static final int FIRST_FIND_PAUSE_MS = 1_000;
  private static final int LONGEST_FIND_PAUSE_MS = 600_000;
  private static final long CONTACT_INTERVAL_NANOS = 50_000_000;

  private final ElectionPort port;
  private final PeerTransport context;
  private final long sid;
  private final boolean opensConnection;
  private final boolean nonMember;
  private final int cnxTimeoutMs;
  private final BackOff pauses;
  private List<HostPort> addresses;
  private boolean wanted;

  /** The IP addresses of the configured hosts, as far as they are resolved. */
  private Set<InetAddress> configuredIps = Set.of();

  private long nextFindNanos;
  private long nextConfirmNanos;
  private long nextContactNanos;

  /** The election addresses in the peer's own greeting; empty unless they are needed. */
  private List<HostPort> greetingAddresses = List.of();

  /** Whether the connection was made to such an address instead of a configured one. */
  private boolean elsewhere;

  private @Nullable ElectionConnection connection;
  private long connectedNanos;

  /** Another connection that claims to be this peer while it is connected. */
  private @Nullable ElectionConnection challenger;

  private @Nullable Connector attempt;
  private long attemptBeganNanos;

  /** Whether the last attempt to connect has succeeded. */
  private boolean wasReached;

  /** An outgoing connection on which this server is authenticating, or whose request is unread. */
  private @Nullable Channel proving;

  private java.util.concurrent.@Nullable Future<?> nextAttempt;
  private @Nullable Notification lastSent;
  private long questions;
  private boolean isProbing;
  private long notificationsHeard;

  /** The connection on which a vote awaits an answer. */
  private @Nullable ElectionConnection awaited;

  private Reported reported = Reported.NOTHING;
  private final LogRate lines;
  private String news = "";
  private boolean newsWait;

  /** Whether the peer was removed or replaced by another object. */
  private boolean over;

  /**
   * @param nonMember whether it isn't in the configuration. Its connections aren't reported, and
   *     this server connects to it only on request.
   */
  ElectionPeer(
      ElectionPort port,
      PeerTransport context,
      long sid,
      List<HostPort> addresses,
      boolean nonMember) {
    this.port = port;
    this.context = context;
    this.sid = sid;
    this.addresses = addresses;
    this.nonMember = nonMember;
    this.opensConnection = sid >= 0 && sid < context.settings().sid();
    this.cnxTimeoutMs = context.settings().sockets().cnxTimeoutMs();
    this.lines = new LogRate(context.nanoClock(), LINES_AT_ONCE);
    this.nextContactNanos = context.nanos();
    this.nextConfirmNanos = context.nanos();
    this.pauses = new BackOff(FIRST_PAUSE_MS, LONGEST_PAUSE_MS, context.random());
  }

  long sid() {
    return sid;
  }

  boolean isConnected() {
    return connection != null;
  }

  /** Whether the peer's process runs, and its first notification is still to come. */
  boolean isInHandshake() {
    return connection != null
        ? !connection.heard()
        : wasReached || attempt != null && attempt.hasReachedPort();
  }

  List<HostPort> addresses() {
    return addresses;
  }

  void addresses(List<HostPort> known) {
    if (!known.equals(addresses)) {
      addresses = known;
      find();
    }
  }

  private void find() {
    nextFindNanos = context.nanos() + FIND_INTERVAL_NANOS;
    context.find(
        addresses,
        found -> {
          // If the look-up fails, the previous addresses remain.
          if (!found.isEmpty()) {
            configuredIps = found;
          }
        });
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
      if (notification.state() == ServerState.LOOKING
          && !KeepAlive.limitsUnacknowledgedData(connection.channel())) {
        expectAnswer(connection);
      }
    }
  }

  /**
   * Ends an outgoing connection or attempt if the peer has left that address. A frozen process, or
   * another member, would keep it open.
   */
  private void confirmAddress() {
    if (context.nanos() - nextConfirmNanos < 0) {
      return;
    }
    nextConfirmNanos = context.nanos() + FIND_INTERVAL_NANOS;
    if (connection != null) {
      context.hosts().confirmAgain(connection.channel());
    } else if (proving != null) {
      context.hosts().confirmAgain(proving);
    } else if (attempt != null) {
      attempt.channels().forEach(context.hosts()::confirmAgain);
    }
  }

  /** Probes the connection if nothing follows a vote, which TCP might repeat for many minutes. */
  private void expectAnswer(ElectionConnection current) {
    if (awaited == current) {
      return;
    }
    awaited = current;
    long before = notificationsHeard;
    context.after(
        Math.min(LONGEST_ANSWER_MS, cnxTimeoutMs),
        () -> {
          awaited = null;
          if (connection == current && notificationsHeard == before) {
            probe();
          }
        });
  }

  void heard(Notification notification) {
    notificationsHeard++;
    Notification trusted =
        port.ownListing().filter(notification, !nonMember, isConfigurationTrusted());
    context.report(listener -> listener.notified(sid, trusted));
  }

  /**
   * Whether to accept this peer's view of the ensemble's configuration. It determines from which
   * servers this one takes data, so the peer must have authenticated or connect from a configured
   * address. ZooKeeper accepts it from any connection.
   */
  private boolean isConfigurationTrusted() {
    if (opensConnection && !nonMember && !elsewhere) {
      return true;
    }
    return connection != null
        && (connection.isAuthenticated()
            || (nonMember
                ? port.isHostOfMember(connection.channel().remoteAddress())
                : isAtConfiguredAddress(connection)));
  }

  /** Whether a connection comes from this peer's configured address. */
  boolean isAtConfiguredAddress(@Nullable SocketAddress from) {
    return from instanceof InetSocketAddress remote && configuredIps.contains(remote.getAddress());
  }

  private boolean isAtConfiguredAddress(ElectionConnection from) {
    return isAtConfiguredAddress(from.channel().remoteAddress());
  }

  /** Whether a server has this peer's host and election port. */
  boolean isConfiguredAt(ElectionConnection from, List<HostPort> listensAt) {
    return isAtConfiguredAddress(from)
        && listensAt.stream()
            .anyMatch(said -> addresses.stream().anyMatch(own -> own.port() == said.port()));
  }

  // --- outgoing connections

  private void connect() {
    if (connection != null || attempt != null || proving != null || over) {
      return;
    }
    cancelNextAttempt();
    connect(addresses, false);
  }

  /**
   * Tries addresses in turn. A member that has moved isn't at its configured address until the
   * configuration is updated here, so the addresses of its own greeting are tried next.
   */
  private void connect(List<HostPort> at, boolean otherThanConfigured) {
    Connector.Outcome outcome =
        new Connector.Outcome() {
          @Override
          public void connected(Channel channel) {
            attempt = null;
            elsewhere = otherThanConfigured;
            wasReached = true;
            reached(channel);
          }

          @Override
          public void handshakeBegun(Channel channel) {
            // A busy peer gets time; one whose host has vanished doesn't.
            KeepAlive.enable(channel, cnxTimeoutMs);
          }

          @Override
          public void failed(String why) {
            boolean isAbsent = attempt != null && !attempt.hasReachedPort();
            attempt = null;
            List<HostPort> said = greetingAddresses;
            greetingAddresses = List.of();
            if (said.isEmpty() || said.equals(at)) {
              unreachable(
                  "cannot connect to " + Connector.show(at) + ": " + why,
                  isAbsent ? FoundingRule.REDIAL_MS : LONGEST_PAUSE_MS);
            } else {
              connect(said, true);
            }
          }
        };
    attemptBeganNanos = context.nanos();
    attempt =
        new Connector(context, sid, cnxTimeoutMs, outcome)
            .withHandshakesUpTo(QuorumTls.HANDSHAKE_LIMIT_MS)
            .connect(at);
  }

  private void reached(Channel channel) {
    if (connection != null || over) {
      // The peer has connected first. A request to connect back would make a ZooKeeper server
      // reconnect.
      channel.close();
      return;
    }
    channel.writeAndFlush(port.greeting());
    proving = channel;
    context
        .security()
        .prove(
            channel,
            addresses.get(0).host(),
            context.settings().greetingTimeoutMs(),
            failure -> {
              proving = null;
              proven(channel, failure);
            });
  }

  private void proven(Channel channel, @Nullable String failure) {
    if (connection != null || over) {
      channel.close();
    } else if (failure != null) {
      channel.close();
      unreachable(failure, LONGEST_PAUSE_MS);
    } else if (opensConnection) {
      ElectionConnection reached = new ElectionConnection(port, context, channel);
      channel.pipeline().addLast(reached);
      establish(reached);
    } else {
      // This connection only asks the other server to connect back. It is repeated until that
      // happens.
      closeWhenRead(channel);
    }
  }

  /**
   * With TLS, the other server may still be checking the certificate, and would lose the greeting
   * of a closed connection. It closes the connection itself when it has read that.
   */
  private void closeWhenRead(Channel channel) {
    if (context.security().hasTrustedCertificate(channel)) {
      channel.pipeline().addLast(new Connector.Handshaking());
      PeerTransport.afterUnlessClosed(channel, QuorumTls.HANDSHAKE_LIMIT_MS, channel::close);
      proving = channel;
      channel.closeFuture().addListener(closed -> requestRead());
    } else {
      channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
      againLater(LONGEST_PAUSE_MS);
    }
  }

  /** The peer's handshake takes as long as this one did, and another request would delay it. */
  private void requestRead() {
    proving = null;
    if (wanted && nextAttempt == null && connection == null) {
      int tookMs = (int) TimeUnit.NANOSECONDS.toMillis(context.nanos() - attemptBeganNanos);
      attemptIn(pauses.nextPauseMs() + Math.min(2 * tookMs, cnxTimeoutMs));
    }
  }

  /** An absent server may start empty, and listens only briefly. Failing handshakes cost more. */
  private void unreachable(String why, int longestPauseMs) {
    wasReached = false;
    if (connection == null) {
      reportDown(why);
      againLater(longestPauseMs);
    }
  }

  private void againLater(int longestPauseMs) {
    if (wanted && nextAttempt == null && connection == null) {
      attemptIn(Math.min(longestPauseMs, pauses.nextPauseMs()));
    }
  }

  private void attemptIn(int pauseMs) {
    nextAttempt =
        context.after(
            pauseMs,
            () -> {
              nextAttempt = null;
              connect();
            });
  }

  private void cancelNextAttempt() {
    if (nextAttempt != null) {
      nextAttempt.cancel(false);
      nextAttempt = null;
    }
  }

  // --- incoming connections

  /**
   * Handles an incoming connection that claims to be this peer.
   *
   * @param listensAt where to connect back if its known addresses fail
   */
  void claimed(ElectionConnection incoming, List<HostPort> listensAt) {
    if (opensConnection) {
      incoming.close();
      confirmAddress();
      if (connection == null) {
        greetingAddresses = listensAt;
        connectBack();
      } else if (!hasContactedRecently()) {
        resendLast(connection);
      }
    } else if (!incoming.channel().isActive()) {
      // The connection ended during authentication.
      return;
    } else if (connection == null) {
      establish(incoming);
    } else if (isAtConfiguredAddress(incoming) && !isConfigurationTrusted()) {
      replace(connection, incoming);
    } else {
      challenge(incoming, connection);
    }
  }

  /**
   * The peer is running, so connect now. The rate is limited, because anyone can send such
   * requests.
   */
  private void connectBack() {
    if (attempt != null || proving != null) {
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
    if (context.nanos() - nextContactNanos < 0) {
      return true;
    }
    nextContactNanos = context.nanos() + CONTACT_INTERVAL_NANOS;
    return false;
  }

  private void challenge(ElectionConnection incoming, ElectionConnection current) {
    ElectionConnection before = challenger;
    if (before != null && isAtConfiguredAddress(before) && !isAtConfiguredAddress(incoming)) {
      refuse(incoming);
      return;
    }
    challenger = incoming;
    incoming.hold();
    incoming
        .channel()
        .closeFuture()
        .addListener(
            closed -> {
              if (challenger == incoming) {
                challenger = null;
              }
            });
    if (before != null) {
      // The question is still open: further connections don't extend the time for the answer.
      before.close();
      return;
    }
    ask(current);
    int answerMs = Math.min(LONGEST_ANSWER_MS, cnxTimeoutMs);
    context.after(answerMs, () -> decide(current));
  }

  private void ask(ElectionConnection current) {
    current.resetHeard();
    if (lastSent != null) {
      current.send(lastSent.asQuestion(++questions));
      current.send(lastSent);
    }
  }

  /** Closes the connection unless the peer answers within cnxTimeout. */
  void probe() {
    ElectionConnection current = connection;
    if (current == null || isProbing || challenger != null || lastSent == null) {
      return;
    }
    isProbing = true;
    ask(current);
    context.after(
        cnxTimeoutMs,
        () -> {
          isProbing = false;
          if (!current.heard() && challenger == null) {
            current.close();
          }
        });
  }

  private void decide(ElectionConnection asked) {
    ElectionConnection next = challenger;
    if (next == null || connection == null) {
      return;
    }
    challenger = null;
    if (connection == asked && !asked.heard()) {
      replace(asked, next);
    } else {
      refuse(next);
    }
  }

  private void refuse(ElectionConnection incoming) {
    incoming.refuse("it claims to be server " + sid + ", which is already connected");
  }

  private void replace(ElectionConnection former, ElectionConnection by) {
    connection = null;
    former.refuse(
        ("it claimed to be server %s, which has now connected from its own address or instead of a"
                + " silent connection")
            .formatted(sid));
    reportDown("replaced by another connection");
    establish(by);
  }

  private void resendLast(ElectionConnection current) {
    if (lastSent != null) {
      current.send(lastSent);
    }
  }

  // --- the connection

  private void establish(ElectionConnection established) {
    connection = established;
    greetingAddresses = List.of();
    connectedNanos = context.nanos();
    // Otherwise, after a network failure, the operating system would keep the connection for up to
    // a quarter of an hour and retransmit ever less often.
    KeepAlive.enable(established.channel(), cnxTimeoutMs);
    if (attempt != null) {
      attempt.cancel();
      attempt = null;
    }
    cancelNextAttempt();
    findUntilConfigured(established, FIRST_FIND_PAUSE_MS);
    established.belongTo(this);
    if (reported != Reported.UP && !nonMember) {
      reported = Reported.UP;
      log("is connected for elections");
      context.report(listener -> listener.peerLinkUp(sid));
    }
    // The last notification may have been lost with the previous connection or a previous process.
    resendLast(established);
    if (!established.channel().isActive()) {
      lost(established);
    }
  }

  /**
   * The host's address may have changed, and the name servers may learn that later. The last answer
   * must be right before they fail.
   */
  private void findUntilConfigured(ElectionConnection from, int pauseMs) {
    if (connection != from || isAtConfiguredAddress(from)) {
      return;
    }
    if (context.nanos() - nextFindNanos >= 0) {
      find();
    }
    if (pauseMs <= LONGEST_FIND_PAUSE_MS) {
      PeerTransport.afterUnlessClosed(
          from.channel(), pauseMs, () -> findUntilConfigured(from, 2 * pauseMs));
    }
  }

  /** Handles the end of a connection. */
  void lost(ElectionConnection which) {
    if (which != connection) {
      return;
    }
    connection = null;
    reportDown("the connection was closed");
    ElectionConnection next = challenger;
    if (next != null && next.channel().isActive()) {
      challenger = null;
      establish(next);
      return;
    }
    if (nonMember) {
      port.forget(this);
      return;
    }
    if (context.nanos() - connectedNanos > SHORT_LIFE_NANOS) {
      pauses.reset();
    }
    if (wanted && nextAttempt == null) {
      attemptIn(pauses.nextPauseMs() / 2 + (opensConnection ? 0 : HEAD_START_MS));
    }
  }

  /**
   * Logs the state of this peer's connection. Frequent changes are combined, so that they don't
   * flood the log; after at most a second, the last message is correct.
   */
  private void log(String what) {
    news = what;
    if (newsWait) {
      return;
    }
    if (lines.next() >= 0) {
      LOG.info("Server {} {}", sid, what);
    } else {
      newsWait = true;
      context.after(
          1000,
          () -> {
            newsWait = false;
            log(news);
          });
    }
  }

  /** Logged once, not for each attempt to reconnect. */
  private void reportDown(String why) {
    if (reported != Reported.DOWN && !nonMember) {
      reported = Reported.DOWN;
      log("is not connected for elections: " + why);
      context.report(listener -> listener.peerLinkDown(sid));
    }
  }

  void close() {
    over = true;
    wanted = false;
    cancelNextAttempt();
    if (attempt != null) {
      attempt.cancel();
    }
    if (proving != null) {
      proving.close();
    }
    if (challenger != null) {
      challenger.close();
    }
    if (connection != null) {
      connection.close();
    }
  }
}
