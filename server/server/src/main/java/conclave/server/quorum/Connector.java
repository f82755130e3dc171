package conclave.server.quorum;

import conclave.consensus.members.FoundingRule;
import conclave.protocol.HostPort;
import conclave.replica.peers.Route;
import conclave.server.auth.QuorumTls;
import conclave.server.names.LookUp;
import conclave.server.quorum.PeerEncryption.Mode;
import conclave.server.transport.SocketErrors;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Connects to a server with one or more configured addresses, each of which may resolve to several
 * IP addresses. Tries them in order, and starts the next attempt early if there is no response.
 * Begins with a host's last addresses if its look-up is slow. Uses the first connection that
 * succeeds. One object is one attempt to reach the server. On the event loop only.
 */
final class Connector {
  /** How long to wait for an address before trying the next one in parallel. */
  private static final long HEAD_START_MS = 50;

  /** Longer than a look-up and a connection take, if the names come before a proved address. */
  private static final long NAMES_HEAD_START_MS = 250;

  /** How long a handshake at a named address delays the proved one. Its process may be frozen. */
  private static final long HANDSHAKE_HEAD_START_MS = 1_000;

  /** Called once, unless the attempt was cancelled. */
  interface Outcome {
    void connected(Channel channel);

    /** Precedes the outcome, for each connection that begins a TLS handshake. */
    default void handshakeBegun(Channel channel) {}

    /**
     * @param why without the server's address
     */
    void failed(String why);
  }

  /** One address of a host, with the look-up that it comes from, unless it was proved. */
  private record Candidate(
      InetSocketAddress address,
      String host,
      @Nullable LookUp<List<InetAddress>> lookUp,
      Mode mode) {}

  private final PeerTransport context;
  private final long sid;
  private final int timeoutMs;
  private final Outcome outcome;
  private final ArrayDeque<Candidate> untried = new ArrayDeque<>();
  private final Set<InetSocketAddress> listed = new HashSet<>();

  /** The hosts for which no address is known yet. */
  private final List<String> unresolved = new ArrayList<>();

  private final List<Channel> trying = new ArrayList<>();
  private final List<Future<?>> timers = new ArrayList<>();
  private List<HostPort> targets = List.of();

  /** The proved address, until it is tried. */
  private @Nullable String proved;

  private boolean trustsLastAddresses;
  private int handshakes;
  private int handshakeLimitMs;
  private boolean done;
  private boolean hasReachedPort;
  private String lastFailure = "no address";

  /**
   * @param timeoutMs until a process accepts the connection; also for the TLS handshake, unless
   *     {@link #withHandshakesUpTo} allows more
   */
  Connector(PeerTransport context, long sid, int timeoutMs, Outcome outcome) {
    this.sid = sid;
    this.context = context;
    this.timeoutMs = timeoutMs;
    this.outcome = outcome;
  }

  /** Lets a TLS handshake continue until this time after the start. */
  Connector withHandshakesUpTo(int limitMs) {
    handshakeLimitMs = limitMs;
    return this;
  }

  /** Begins with the last addresses at once, if the server is known not to have moved. */
  Connector trustingLastAddresses(boolean trusts) {
    trustsLastAddresses = trusts;
    return this;
  }

  /** The addresses of one server, for the log. */
  static String show(List<HostPort> addresses) {
    return addresses.stream().map(HostPort::toString).collect(Collectors.joining(" or "));
  }

  /** Starts the attempt, and returns this object. */
  Connector connect(Route route) {
    targets = route.named();
    proved = route.proved();
    timers.add(context.after(timeoutMs, this::timeOut));
    targets.forEach(target -> unresolved.add(target.host()));
    if (proved != null && route.isProvedFirst()) {
      timers.add(context.after(0, this::tryProved));
      timers.add(context.after(HEAD_START_MS, this::lookUp));
    } else {
      lookUp();
      if (proved != null) {
        timers.add(context.after(NAMES_HEAD_START_MS, this::endHeadStart));
      }
    }
    return this;
  }

  private void endHeadStart() {
    timers.add(context.after(hasReachedPort ? HANDSHAKE_HEAD_START_MS : 0, this::tryProved));
  }

  /** The address gets the member's name, for which TLS then checks the certificate. */
  private void tryProved() {
    if (proved == null) {
      return;
    }
    byte[] address = NetUtil.createByteArrayFromIpAddressString(proved);
    proved = null;
    for (HostPort target : targets) {
      try {
        add(target, null, List.of(InetAddress.getByAddress(target.host(), address)));
      } catch (UnknownHostException malformed) {
        lastFailure = reason(malformed);
      }
    }
    tryNext();
  }

  private void lookUp() {
    for (HostPort target : targets) {
      LookUp<List<InetAddress>> lookUp = context.hosts().addresses(target.host());
      context.whenFound(
          trustsLastAddresses && lookUp.last().isPresent()
              ? CompletableFuture.completedFuture(lookUp.last())
              : lookUp.usable(),
          addresses -> found(target, lookUp, addresses));
    }
    if (targets.isEmpty()) {
      context.loop().execute(() -> fail(lastFailure));
    }
  }

  private void timeOut() {
    if (handshakes > 0) {
      int limitMs = Math.max(timeoutMs, handshakeLimitMs);
      String why = "TLS: no end of the handshake within " + limitMs + " ms";
      timers.add(context.after(limitMs - timeoutMs, () -> fail(why)));
    } else if (listed.isEmpty() && !unresolved.isEmpty()) {
      fail("the look-up of " + unresolved.get(0) + " has no answer after " + timeoutMs + " ms");
    } else {
      fail("no answer within " + timeoutMs + " ms");
    }
  }

  private void found(
      HostPort target, LookUp<List<InetAddress>> lookUp, List<InetAddress> addresses) {
    unresolved.remove(target.host());
    if (addresses.isEmpty()) {
      lastFailure = "unknown host " + target.host();
    }
    add(target, lookUp, addresses);
    tryNext();
    context.whenFound(
        lookUp.fresh(),
        late -> {
          if (add(target, lookUp, late)) {
            tryNext();
          }
        });
  }

  /** Returns whether any address is new. */
  private boolean add(
      HostPort target, @Nullable LookUp<List<InetAddress>> lookUp, List<InetAddress> addresses) {
    int before = listed.size();
    for (InetAddress each : addresses) {
      InetSocketAddress address = new InetSocketAddress(each, target.port());
      if (listed.add(address)) {
        untried.add(
            new Candidate(
                address, target.host(), lookUp, context.encryption().modeFor(sid, target)));
      }
    }
    return listed.size() > before;
  }

  private void tryNext() {
    if (done) {
      return;
    }
    Candidate next = untried.poll();
    if (next == null) {
      boolean isExhausted = trying.isEmpty() && unresolved.isEmpty();
      if (isExhausted && proved != null) {
        tryProved();
      } else if (isExhausted) {
        fail(lastFailure);
      }
      return;
    }
    ChannelFuture connecting =
        context
            .connector(timeoutMs)
            .connect(next.address(), context.source().towards(next.address()));
    trying.add(connecting.channel());
    connecting.addListener(result -> tried(connecting, next));
    if (!untried.isEmpty()) {
      timers.add(context.after(HEAD_START_MS, this::tryNext));
    }
    timers.add(context.after(FoundingRule.REDIAL_MS, () -> redial(connecting, next)));
  }

  /** The kernel repeats a lost SYN after ever longer pauses, in which a server may start. */
  private void redial(ChannelFuture connecting, Candidate candidate) {
    if (!connecting.isDone() && !hasReachedPort) {
      untried.add(candidate);
      tryNext();
    }
  }

  /** The connections that are being opened, or are in their handshake. */
  List<Channel> channels() {
    return List.copyOf(trying);
  }

  /** Whether any look-up has given an address. */
  boolean hasAddress() {
    return !listed.isEmpty();
  }

  /** Whether a process has accepted a connection, even if the handshake has failed. */
  boolean hasReachedPort() {
    return hasReachedPort;
  }

  private void tried(ChannelFuture connecting, Candidate candidate) {
    Channel channel = connecting.channel();
    if (!connecting.isSuccess()) {
      refused(channel, connecting.cause());
    } else if (done) {
      channel.close();
    } else {
      hasReachedPort = true;
      if (candidate.lookUp() != null) {
        context.hosts().confirm(channel, candidate.host(), candidate.lookUp());
      }
      var secured =
          context
              .security()
              .connected(channel, candidate.address(), candidate.mode() != Mode.PLAIN);
      if (secured == null) {
        taken(channel);
      } else {
        channel.pipeline().addLast(new Handshaking());
        handshakes++;
        outcome.handshakeBegun(channel);
        secured.addListener(result -> {
          handshakes--;
          if (secured.isSuccess() && !done) {
            channel.pipeline().remove(Handshaking.class);
            taken(channel);
          } else {
            channel.close();
            if (candidate.mode() == Mode.TLS_FIRST) {
              untried.add(
                  new Candidate(
                      candidate.address(), candidate.host(), candidate.lookUp(), Mode.PLAIN));
            }
            refused(channel, secured.cause());
          }
        });
      }
    }
  }

  private void taken(Channel channel) {
    trying.remove(channel);
    end();
    outcome.connected(channel);
  }

  private void refused(Channel channel, @Nullable Throwable cause) {
    trying.remove(channel);
    lastFailure = cause == null ? "cancelled" : reason(cause);
    tryNext();
  }

  static String reason(Throwable cause) {
    if (cause instanceof SSLException failure) {
      return QuorumTls.reason(failure);
    }
    // This exception means that the handshake failed; a failed connection attempt causes another
    // one.
    return cause instanceof ClosedChannelException
        ? "TLS: the other server closed the connection during the handshake. Check that sslQuorum"
            + " is the same on both servers"
        : SocketErrors.reason(cause);
  }

  private void fail(String why) {
    if (!done) {
      end();
      if (!hasReachedPort) {
        targets.forEach(target -> context.hosts().unreachable(target.host()));
      }
      outcome.failed(why);
    }
  }

  /** Cancels the attempt; {@link Outcome} isn't called any more. */
  void cancel() {
    if (!done) {
      end();
    }
  }

  private void end() {
    done = true;
    timers.forEach(timer -> timer.cancel(false));
    List.copyOf(trying).forEach(Channel::close);
  }

  /** The handshake's future reports a failure, so Netty needn't log it. */
  static final class Handshaking extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext handler, Throwable cause) {
      handler.close();
    }
  }
}
