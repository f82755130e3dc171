package conclave.server.quorum;

import conclave.protocol.HostPort;
import conclave.protocol.MemberReport;
import conclave.protocol.Notification;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports a recovery to an old member whose id belongs to a new machine. That id's only election
 * connection leads to the new machine, so the old member would hear nothing, and elect a leader. On
 * the event loop only.
 */
final class SuccessorNotices {
  /** Any host can cause a notice, and so does a current member behind address translation. */
  private static final long INTERVAL_MS = 5_000;

  /** The receiver has read the notice by then. */
  private static final int LINGER_MS = 1_000;

  private final PeerTransport context;
  private final Supplier<ByteBuf> greeting;
  private final Set<Long> recentlyCalled = new HashSet<>();

  /** Has this server's record, and counts as no vote; null unless the ensemble was recovered. */
  private @Nullable Notification notice;

  SuccessorNotices(PeerTransport context, Supplier<ByteBuf> greeting) {
    this.context = context;
    this.greeting = greeting;
  }

  /** This server has sent a notification to any other one. */
  void sent(Notification own) {
    MemberReport report = own.report();
    notice = report == null || report.record().predecessors().isEmpty() ? null : own.asQuestion(1);
  }

  /** A server has connected with the id of a member, but has another address. */
  void claimedElsewhere(long sid, ElectionConnection incoming, List<HostPort> listensAt) {
    Notification current = notice;
    if (current == null) {
      return;
    }
    if (sid > context.settings().sid()) {
      incoming.send(current);
    } else if (!listensAt.isEmpty() && recentlyCalled.add(sid)) {
      context.after(INTERVAL_MS, () -> recentlyCalled.remove(sid));
      callBack(sid, listensAt, current);
    }
  }

  /** A server with a smaller id reads only from connections that this one opens. */
  private void callBack(long sid, List<HostPort> at, Notification current) {
    Connector.Outcome outcome =
        new Connector.Outcome() {
          @Override
          public void connected(Channel channel) {
            channel.writeAndFlush(greeting.get());
            context
                .security()
                .prove(
                    channel,
                    at.get(0).host(),
                    context.settings().greetingTimeoutMs(),
                    failure -> {
                      if (failure == null) {
                        channel.pipeline().addLast(new Connector.Handshaking());
                        channel.writeAndFlush(
                            Unpooled.wrappedBuffer(ElectionConnection.encode(current)));
                      }
                      PeerTransport.afterUnlessClosed(channel, LINGER_MS, channel::close);
                    });
          }

          @Override
          public void failed(String why) {
            // The old member repeats its request.
          }
        };
    new Connector(context, sid, context.settings().sockets().cnxTimeoutMs(), outcome).connect(at);
  }
}
