package conclave.server.quorum;

import conclave.protocol.ElectionGreeting;
import conclave.protocol.HostPort;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.Notification;
import conclave.replica.peers.ElectionChannel;
import conclave.server.auth.QuorumTls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.List;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One election connection. An incoming one begins with a greeting. After that, and on an outgoing
 * one from the beginning, there are frames: an int length and a notification.
 */
final class ElectionConnection extends ByteToMessageDecoder implements ElectionChannel {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionPort.class);

  /** Longer than any greeting. */
  private static final int LONGEST_GREETING = 4096;

  private enum Stage {
    GREETING,
    PROOF,
    HELD,
    FRAMES,
    OVER
  }

  private final ElectionPort port;
  private final PeerTransport context;
  private final Channel channel;
  private final String address;
  private Stage stage = Stage.GREETING;
  private @Nullable ElectionGreeting greeted;
  private @Nullable SaslAcceptance acceptance;
  private ElectionChannel.@Nullable Receiver peer;
  private boolean proven;

  private byte @Nullable [] unsent;
  private boolean writing;

  ElectionConnection(ElectionPort port, PeerTransport context, Channel channel) {
    this.port = port;
    this.context = context;
    this.channel = channel;
    this.address = PeerTransport.addressOf(channel);
  }

  Channel channel() {
    return channel;
  }

  @Override
  public void hold() {
    stage = Stage.HELD;
    channel.config().setAutoRead(false);
  }

  @Override
  public void belongTo(ElectionChannel.Receiver owner) {
    // Otherwise, after a network failure, the operating system would keep the connection for up to
    // a quarter of an hour and retransmit ever less often.
    KeepAlive.enable(channel, context.settings().sockets().cnxTimeoutMs());
    if (context.settings().members().containsKey(owner.sid())) {
      context.security().established(owner.sid(), channel);
    }
    peer = owner;
    stage = Stage.FRAMES;
    channel.eventLoop().execute(this::resume);
  }

  /** Processes buffered input and continues reading. */
  private void resume() {
    channel.config().setAutoRead(true);
    ChannelHandlerContext handler = channel.pipeline().context(this);
    if (handler == null) {
      return;
    }
    try {
      channelRead(handler, Unpooled.EMPTY_BUFFER);
    } catch (Exception e) {
      // Handles exceptions of decode() like the pipeline does.
      exceptionCaught(handler, e);
    }
  }

  @Override
  public boolean isAuthenticated() {
    return proven || context.security().hasTrustedCertificate(channel);
  }

  @Override
  public boolean provesMember(List<HostPort> configured) {
    return proven || context.security().hasCertificateOf(channel, configured);
  }

  @Override
  public String address() {
    return address;
  }

  @Override
  public boolean isOpen() {
    return channel.isActive();
  }

  @Override
  public boolean limitsUnacknowledgedData() {
    return KeepAlive.limitsUnacknowledgedData(channel);
  }

  @Override
  public void confirmAddress() {
    context.hosts().confirmAgain(channel);
  }

  @Override
  public void send(Notification notification) {
    unsent = encode(notification);
    write();
  }

  static byte[] encode(Notification notification) {
    JuteWriter out = new JuteWriter();
    out.writeInt(0);
    notification.write(out);
    out.putInt(0, out.length() - 4);
    return out.toByteArray();
  }

  private void write() {
    byte[] frame = unsent;
    if (frame != null && !writing) {
      unsent = null;
      writing = true;
      channel
          .writeAndFlush(Unpooled.wrappedBuffer(frame))
          .addListener(written -> {
            writing = false;
            write();
          });
    }
  }

  @Override
  public void close() {
    channel.close();
  }

  @Override
  public void refuse(String why) {
    context.refusals().refused(why, channel.remoteAddress());
    close();
  }

  @Override
  protected void decode(ChannelHandlerContext handler, ByteBuf in, List<Object> out) {
    switch (stage) {
      case GREETING -> greeting(in);
      case PROOF -> proof(in);
      case HELD -> {}
      case FRAMES -> frame(in);
      case OVER -> in.skipBytes(in.readableBytes());
    }
  }

  private void greeting(ByteBuf in) {
    String wrongPort = WrongPort.atElectionPort(in, context.settings().sid());
    if (wrongPort != null) {
      stage = Stage.OVER;
      refuse(wrongPort);
      return;
    }
    int length = Math.min(in.readableBytes(), LONGEST_GREETING);
    JuteReader reader = new JuteReader(ByteBufUtil.getBytes(in, in.readerIndex(), length));
    ElectionGreeting greeting = ElectionGreeting.read(reader);
    if (greeting != null) {
      in.skipBytes(reader.position());
      acceptance = context.security().newAcceptance(channel);
      if (acceptance == null) {
        port.greeted(this, greeting);
      } else {
        stage = Stage.PROOF;
        greeted = greeting;
      }
    }
  }

  private void proof(ByteBuf in) {
    if (acceptance == null || greeted == null) {
      throw new IllegalStateException("stage=" + stage + " greeted=" + greeted);
    }
    switch (acceptance.take(in)) {
      case INCOMPLETE -> {}
      case ACCEPTED -> {
        proven = acceptance.isProven();
        port.greeted(this, greeted);
      }
      case REFUSED -> {
        stage = Stage.OVER;
        refuse(acceptance.refusal());
      }
    }
  }

  /**
   * Accepts a server that hasn't started to authenticate, if that is permitted; returns whether it
   * was accepted.
   */
  boolean acceptUnauthenticated() {
    if (stage != Stage.PROOF
        || greeted == null
        || context.settings().security().serverRequiresSasl()) {
      return false;
    }
    port.greeted(this, greeted);
    return true;
  }

  private void frame(ByteBuf in) {
    if (in.readableBytes() < 4) {
      return;
    }
    int length = in.getInt(in.readerIndex());
    if (length <= 0 || length > Notification.MAX_BYTES) {
      throw new MalformedRecordException(
          "notification's length=" + length + " limit=" + Notification.MAX_BYTES);
    }
    if (in.readableBytes() - 4 < length) {
      return;
    }
    in.skipBytes(4);
    byte[] bytes = new byte[length];
    in.readBytes(bytes);
    if (peer == null) {
      return;
    }
    Notification notification;
    try {
      notification = Notification.read(new JuteReader(bytes));
    } catch (MalformedRecordException e) {
      // As in ZooKeeper, a malformed notification is ignored, because a newer server may have sent
      // it.
      LOG.debug(
          "Ignored a malformed notification from {}: {}", channel.remoteAddress(), e.getMessage());
      return;
    }
    peer.heard(this, notification);
  }

  @Override
  public void channelInactive(ChannelHandlerContext handler) throws Exception {
    try {
      super.channelInactive(handler);
    } finally {
      // A server that only asks to be connected back to closes the connection at once.
      acceptUnauthenticated();
      if (peer != null) {
        peer.lost(this);
      }
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext handler, Throwable cause) {
    stage = Stage.OVER;
    logFailure(unwrapped(cause));
    handler.close();
  }

  private void logFailure(Throwable cause) {
    SocketAddress remote = channel.remoteAddress();
    if (cause instanceof MalformedRecordException) {
      String as = peer == null ? "" : "as server " + peer.sid() + " ";
      context.refusals().refused(as + "it sent a malformed message: " + cause.getMessage(), remote);
    } else if (cause instanceof SSLException failure) {
      context.refusals().refused(QuorumTls.reason(failure), remote);
    } else if (cause instanceof IOException) {
      LOG.debug("{}: {}", remote, cause.getMessage());
    } else {
      context.refusals().failed(cause, remote);
    }
  }

  private static Throwable unwrapped(Throwable cause) {
    Throwable inner = cause.getCause();
    return inner instanceof MalformedRecordException || inner instanceof IOException
        ? inner
        : cause;
  }
}
