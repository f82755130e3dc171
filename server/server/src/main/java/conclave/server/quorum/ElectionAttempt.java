package conclave.server.quorum;

import conclave.replica.peers.ElectionSockets;
import conclave.replica.peers.Route;
import conclave.server.auth.QuorumTls;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Opens an election connection, greets and authenticates. On the event loop only. */
final class ElectionAttempt implements ElectionSockets.Attempt, Connector.Outcome {
  private final ElectionPort port;
  private final PeerTransport context;
  private final long sid;
  private final Route route;
  private final String host;
  private final boolean isRequest;
  private final ElectionSockets.Outcome outcome;
  private final Connector connector;
  private final long beganMs;

  /** The connection on which this server is authenticating, or whose request is unread. */
  private @Nullable Channel proving;

  private boolean isCancelled;

  ElectionAttempt(
      ElectionPort port,
      PeerTransport context,
      long sid,
      Route route,
      String host,
      boolean isRequest,
      ElectionSockets.Outcome outcome) {
    this.port = port;
    this.context = context;
    this.sid = sid;
    this.route = route;
    this.host = host;
    this.isRequest = isRequest;
    this.outcome = outcome;
    this.beganMs = context.nowMs();
    this.connector =
        new Connector(context, sid, context.settings().sockets().cnxTimeoutMs(), this)
            .withHandshakesUpTo(QuorumTls.HANDSHAKE_LIMIT_MS);
  }

  ElectionAttempt start() {
    connector.connect(route);
    return this;
  }

  @Override
  public void handshakeBegun(Channel channel) {
    // A busy peer gets time; one whose host has vanished doesn't.
    KeepAlive.enable(channel, context.settings().sockets().cnxTimeoutMs());
  }

  @Override
  public void failed(String why) {
    outcome.failed("cannot connect to " + Connector.show(route.named()) + ": " + why);
  }

  @Override
  public void connected(Channel channel) {
    channel.writeAndFlush(port.greeting());
    proving = channel;
    context
        .security()
        .prove(
            channel,
            host,
            context.settings().greetingTimeoutMs(),
            failure -> proven(channel, failure));
  }

  private void proven(Channel channel, @Nullable String failure) {
    if (isCancelled) {
      channel.close();
    } else if (failure != null) {
      channel.close();
      outcome.refused(failure);
    } else if (isRequest) {
      closeWhenRead(channel);
    } else {
      ElectionConnection connection = new ElectionConnection(port, context, channel);
      channel.pipeline().addLast(connection);
      outcome.connected(connection);
    }
  }

  /**
   * With TLS, the other server may still be checking the certificate, and would lose the greeting
   * of a closed connection. It closes the connection itself when it has read that.
   */
  private void closeWhenRead(Channel channel) {
    if (context.security().hasTrustedCertificate(channel)) {
      port.notices().receive(sid, channel);
      channel.pipeline().addLast(new Connector.Handshaking());
      PeerTransport.afterUnlessClosed(channel, QuorumTls.HANDSHAKE_LIMIT_MS, channel::close);
      channel
          .closeFuture()
          .addListener(closed -> {
            if (!isCancelled) {
              outcome.requested((int) (context.nowMs() - beganMs));
            }
          });
    } else {
      channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
      outcome.requested(0);
    }
  }

  @Override
  public boolean hasReachedPort() {
    return connector.hasReachedPort();
  }

  @Override
  public void confirmAddress() {
    (proving == null ? connector.channels() : List.of(proving))
        .forEach(context.hosts()::confirmAgain);
  }

  @Override
  public void cancel() {
    isCancelled = true;
    connector.cancel();
    if (proving != null) {
      proving.close();
    }
  }
}
