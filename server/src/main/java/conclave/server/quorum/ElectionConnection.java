package conclave.server.quorum;

import conclave.protocol.ElectionGreeting;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.Notification;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One election connection. An incoming one begins with a greeting. After that, and on an outgoing
 * one from the beginning, there are frames: an int length and a notification.
 */
final class ElectionConnection extends ByteToMessageDecoder {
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
  private final Channel channel;
  private Stage stage;
  private @Nullable ElectionGreeting greeted;
  private @Nullable SaslAcceptance acceptance;
  private @Nullable ElectionPeer peer;
  private boolean proven;
  private boolean heard;
  private byte @Nullable [] unsent;
  private boolean writing;

  ElectionConnection(ElectionPort port, Channel channel) {
    this.port = port;
    this.channel = channel;
    this.stage = Stage.GREETING;
  }

  Channel channel() {
    return channel;
  }

  /** Stops reading until the connection is accepted. */
  void hold() {
    stage = Stage.HELD;
    channel.config().setAutoRead(false);
  }

  /** Makes this the only connection with {@code owner}. */
  void belongTo(ElectionPeer owner) {
    peer = owner;
    stage = Stage.FRAMES;
    channel.eventLoop().execute(this::resume);
  }

  /** Processes buffered input and continues reading. */
  private void resume() {
    channel.config().setAutoRead(true);
    ChannelHandlerContext context = channel.pipeline().context(this);
    if (context == null) {
      return;
    }
    try {
      channelRead(context, Unpooled.EMPTY_BUFFER);
    } catch (Exception e) {
      // Handles exceptions of decode() like the pipeline does.
      exceptionCaught(context, e);
    }
  }

  /** Whether the other server has authenticated. */
  boolean isAuthenticated() {
    return proven || port.context().security().hasTrustedCertificate(channel);
  }

  /** Whether anything has been received since {@link #resetHeard}. */
  boolean heard() {
    return heard;
  }

  void resetHeard() {
    heard = false;
  }

  /** Sends a notification. It replaces an earlier one that hasn't been sent yet. */
  void send(Notification notification) {
    JuteWriter out = new JuteWriter();
    out.writeInt(0);
    notification.write(out);
    out.putInt(0, out.length() - 4);
    unsent = out.toByteArray();
    write();
  }

  private void write() {
    byte[] frame = unsent;
    if (frame != null && !writing) {
      unsent = null;
      writing = true;
      channel
          .writeAndFlush(Unpooled.wrappedBuffer(frame))
          .addListener(
              written -> {
                writing = false;
                write();
              });
    }
  }

  void close() {
    channel.close();
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    switch (stage) {
      case GREETING -> greeting(in);
      case PROOF -> proof(in);
      case HELD -> {}
      case FRAMES -> frame(in);
      case OVER -> in.skipBytes(in.readableBytes());
    }
  }

  private void greeting(ByteBuf in) {
    String wrongPort = WrongPort.atElectionPort(in, port.context().settings().sid());
    if (wrongPort != null) {
      stage = Stage.OVER;
      port.refused(this, wrongPort);
      close();
      return;
    }
    byte[] bytes = new byte[Math.min(in.readableBytes(), LONGEST_GREETING)];
    in.getBytes(in.readerIndex(), bytes);
    JuteReader reader = new JuteReader(bytes);
    ElectionGreeting greeting = ElectionGreeting.read(reader);
    if (greeting != null) {
      in.skipBytes(reader.position());
      SaslAcceptance listening = port.context().security().newAcceptance(channel);
      if (listening == null) {
        port.greeted(this, greeting);
      } else {
        stage = Stage.PROOF;
        greeted = greeting;
        acceptance = listening;
      }
    }
  }

  private void proof(ByteBuf in) {
    SaslAcceptance listening = acceptance;
    ElectionGreeting greeting = greeted;
    if (listening == null || greeting == null) {
      throw new IllegalStateException("stage=" + stage + " greeted=" + greeting);
    }
    switch (listening.take(in)) {
      case INCOMPLETE -> {}
      case ACCEPTED -> {
        proven = true;
        port.greeted(this, greeting);
      }
      case REFUSED -> {
        stage = Stage.OVER;
        port.refused(this, listening.refusal());
        close();
      }
    }
  }

  /**
   * Accepts a server that hasn't started to authenticate, if that is permitted; returns whether it
   * was accepted.
   */
  boolean acceptUnauthenticated() {
    ElectionGreeting greeting = greeted;
    if (stage != Stage.PROOF
        || greeting == null
        || port.context().settings().security().serverRequiresSasl()) {
      return false;
    }
    port.greeted(this, greeting);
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
    ElectionPeer from = peer;
    if (from == null) {
      return;
    }
    Notification notification;
    try {
      notification = Notification.read(new JuteReader(bytes));
    } catch (MalformedRecordException e) {
      // As in ZooKeeper, a malformed notification is ignored, because a newer server may have sent
      // it.
      port.skipped(this, e);
      return;
    }
    heard = true;
    from.heard(notification);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    try {
      super.channelInactive(context);
    } finally {
      // A server that only asks to be connected back to closes the connection at once.
      acceptUnauthenticated();
      ElectionPeer owner = peer;
      if (owner != null) {
        owner.lost(this);
      }
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    stage = Stage.OVER;
    port.failed(this, unwrapped(cause), peer);
    context.close();
  }

  private static Throwable unwrapped(Throwable cause) {
    Throwable inner = cause.getCause();
    return inner instanceof MalformedRecordException || inner instanceof IOException
        ? inner
        : cause;
  }
}
