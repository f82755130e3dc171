package conclave.server.quorum;

import conclave.protocol.LearnerInfo;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketDecoder;
import conclave.protocol.QuorumPacketType;
import conclave.replica.peers.LearnerAdmission;
import conclave.server.auth.QuorumTls;
import conclave.server.loop.OutgoingSnapshot;
import conclave.server.transport.SocketErrors;
import conclave.storage.snapshot.ReceivedSnapshot;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One connection of the quorum port: from a learner, or to the leader. On the event loop only.
 *
 * <p>Waiting output is kept as packets, which several connections and the replica's history share,
 * and is encoded only as fast as the socket accepts it. A snapshot is one item in the queue and is
 * read piece by piece.
 */
final class PeerLink extends ChannelInboundHandlerAdapter implements LearnerAdmission.Link {
  /** A learner's first packet is small. */
  private static final int MOST_BYTES_BEFORE_FIRST = 4096;

  private static final long UNKNOWN_SID = Long.MIN_VALUE;

  private static final long PROGRESS_NANOS = 100_000_000;

  private final QuorumPort port;
  private final PeerTransport context;
  private final long id;
  private final boolean ours;
  private final QuorumPacketDecoder decoder;
  private @Nullable Channel channel;
  private String address = "";
  private @Nullable Connector attempt;
  private boolean closed;

  // Input.
  private boolean introduced;
  private long sid = UNKNOWN_SID;
  private boolean held;
  private long reads;
  private int bytesBeforeFirst;
  private boolean saidMore;
  private List<QuorumPacket> received = new ArrayList<>();
  private @Nullable ReceivedSnapshot incoming;

  // Output.
  private final LinkOutput output = new LinkOutput();
  private boolean dirty;
  private boolean asked;

  /** Whether the replica has more for this link than it had room for. */
  private boolean isRoomAwaited;

  /** When progress was last reported for each direction. */
  private long inputReportNanos;

  private long outputReportNanos;

  /** Null until the learner has identified itself. */
  private @Nullable LearnerTraffic traffic;

  /** Null unless the other server is a member. */
  private PeerMetrics.@Nullable Link metrics;

  /**
   * @param ours whether this server opens the connection, to a leader
   */
  PeerLink(QuorumPort port, PeerTransport context, long id, boolean ours) {
    this.port = port;
    this.context = context;
    this.id = id;
    this.ours = ours;
    this.introduced = ours;
    this.decoder = new QuorumPacketDecoder(context.settings().maxPacketBytes());
    this.inputReportNanos = context.nanos();
    this.outputReportNanos = inputReportNanos;
  }

  long id() {
    return id;
  }

  boolean isOurs() {
    return ours;
  }

  /** Records the pending connection attempt. */
  void opening(Connector by) {
    attempt = by;
  }

  boolean isClosed() {
    return closed;
  }

  @Nullable Channel channel() {
    return channel;
  }

  @Nullable SocketAddress remote() {
    return channel == null ? null : channel.remoteAddress();
  }

  void opened(Channel on) {
    channel = on;
    address = PeerTransport.addressOf(on);
    attempt = null;
    on.pipeline().addLast(this);
    pump();
  }

  // --- input

  @Override
  public void channelRead(ChannelHandlerContext handler, Object message) {
    ByteBuf in = (ByteBuf) message;
    reads++;
    try {
      if (!introduced && sid == UNKNOWN_SID && bytesBeforeFirst == 0) {
        String wrongPort = WrongPort.atQuorumPort(in, context.settings().sid());
        if (wrongPort != null) {
          refuse(wrongPort);
        }
      }
      byte[] shared = port.readBuffer();
      while (in.isReadable() && !closed) {
        int length = Math.min(shared.length, in.readableBytes());
        in.readBytes(shared, 0, length);
        decoder.feed(shared, 0, length);
        takePackets();
        if (!introduced && sid == UNKNOWN_SID) {
          bytesBeforeFirst += length;
          if (bytesBeforeFirst > MOST_BYTES_BEFORE_FIRST) {
            throw new MalformedRecordException("bytes=" + bytesBeforeFirst + " without a packet");
          }
        }
      }
    } finally {
      in.release();
    }
  }

  private void takePackets() {
    do {
      QuorumPacket packet;
      while (!closed && (packet = decoder.next()) != null) {
        take(packet);
      }
    } while (!closed && decoder.isRaw() && takeSnapshot());
  }

  private void take(QuorumPacket packet) {
    if (!introduced && sid == UNKNOWN_SID) {
      introduce(packet);
      if (closed) {
        return;
      }
    } else {
      saidMore = true;
    }
    if (packet.is(QuorumPacketType.SNAP)) {
      if (!ours) {
        throw new MalformedRecordException("SNAP from a learner");
      }
      try {
        incoming = port.incomingSnapshots().begin(id, packet.zxid());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    if (traffic != null) {
      traffic.received(packet);
    }
    if (metrics != null) {
      metrics.received(packet);
    }
    received.add(packet);
  }

  private void introduce(QuorumPacket packet) {
    byte[] data = packet.data();
    if (data == null
        || !packet.is(QuorumPacketType.FOLLOWERINFO) && !packet.is(QuorumPacketType.OBSERVERINFO)) {
      throw new MalformedRecordException("first packet=" + packet);
    }
    identify(LearnerInfo.read(data).serverId());
    traffic = new LearnerTraffic(sid, remote());
    port.introduced(this, traffic, packet.is(QuorumPacketType.OBSERVERINFO));
  }

  /** Sets the other server's id, and counts the traffic if that is a member. */
  void identify(long server) {
    sid = server;
    if (!context.settings().quorumAddresses(server).isEmpty()) {
      metrics = new PeerMetrics.Link(port.metricsOf(server), context::nanos);
    }
  }

  @Override
  public String address() {
    return address;
  }

  @Override
  public long sid() {
    return sid;
  }

  @Override
  public void admit() {
    introduced = true;
    context.report(listener -> listener.learnerConnected(id));
    if (held && channel != null) {
      held = false;
      passOnPackets();
      channel.config().setAutoRead(true);
    }
  }

  @Override
  public void hold() {
    held = true;
    if (channel != null) {
      channel.config().setAutoRead(false);
    }
  }

  @Override
  public long reads() {
    return reads;
  }

  @Override
  public boolean owesAnswer() {
    return asked && !saidMore;
  }

  /**
   * Passes received bytes to the snapshot; returns whether it is complete, so that packets follow.
   */
  private boolean takeSnapshot() {
    ReceivedSnapshot snapshot = incoming;
    if (snapshot == null) {
      throw new IllegalStateException("no snapshot on link=" + id);
    }
    decoder.drain(snapshot::feed);
    if (!snapshot.isDone()) {
      if (isInputReportDue()) {
        passOnPackets();
        context.report(listener -> listener.leaderProgress(id));
      }
      return false;
    }
    passOnPackets();
    context.report(listener -> listener.leaderSnapshot(id, snapshot));
    incoming = null;
    decoder.resume();
    return true;
  }

  private boolean isInputReportDue() {
    long now = context.nanos();
    boolean isDue = now - inputReportNanos >= PROGRESS_NANOS;
    inputReportNanos = isDue ? now : inputReportNanos;
    return isDue;
  }

  private boolean isOutputReportDue() {
    long now = context.nanos();
    boolean isDue = now - outputReportNanos >= PROGRESS_NANOS;
    outputReportNanos = isDue ? now : outputReportNanos;
    return isDue;
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext handler) {
    if (received.isEmpty() && introduced && !closed && isInputReportDue()) {
      // On a slow link, one long packet takes more time than a leader may be silent.
      context.report(
          ours
              ? listener -> listener.leaderProgress(id)
              : listener -> listener.learnerProgress(id, true));
    }
    passOnPackets();
  }

  private void passOnPackets() {
    if (received.isEmpty() || !introduced) {
      return;
    }
    List<QuorumPacket> packets = received;
    received = new ArrayList<>();
    context.report(listener -> {
      for (QuorumPacket packet : packets) {
        if (ours) {
          listener.leaderPacket(id, packet);
        } else {
          listener.learnerPacket(id, packet);
        }
      }
    });
  }

  // --- output

  void send(QuorumPacket packet) {
    asked = true;
    if (traffic != null) {
      traffic.send(packet);
    }
    if (metrics != null) {
      metrics.sent(packet);
    }
    output.add(packet);
  }

  void send(OutgoingSnapshot snapshot) {
    output.add(snapshot);
  }

  long roomBytes() {
    long room = output.roomBytes();
    isRoomAwaited |= room <= 0;
    return room;
  }

  /** Whether the learner was sent anything, so that it wasn't refused. */
  boolean isAnswered() {
    return asked;
  }

  /** Marks this connection as having output; returns whether it had none before. */
  boolean makeDirty() {
    boolean before = dirty;
    dirty = true;
    return !before;
  }

  /** Sends as much output as the socket accepts. */
  void pump() {
    dirty = false;
    write();
  }

  void pumpUnlessSnapshot() {
    if (!output.hasSnapshot()) {
      write();
    }
  }

  private void write() {
    Channel to = channel;
    if (to == null || closed) {
      return;
    }
    long queuedBytes = output.queuedBytes();
    boolean more = output.pump(to, port.encoder());
    if (traffic != null) {
      traffic.queued(output.queuedPackets(), output.queuedBytes());
    }
    boolean reportsRoom = isRoomAwaited && output.hasMuchRoom();
    boolean hasBacklogMoved = output.queuedBytes() > 0 && output.queuedBytes() < queuedBytes;
    boolean hasTransferMoved = output.isSendingSnapshot() || hasBacklogMoved && !ours;
    if (reportsRoom || hasTransferMoved && isOutputReportDue()) {
      isRoomAwaited &= !reportsRoom;
      context.report(listener -> listener.learnerProgress(id, false));
    }
    long maxQueuedBytes = context.settings().maxQueuedBytes();
    if (output.queuedBytes() > maxQueuedBytes) {
      refuse("it is too slow: more than " + maxQueuedBytes + " bytes are unsent");
    } else if (more) {
      // Other sockets have their turn first; tasks without a delay would run before them.
      to.eventLoop().schedule(this::pump, 0, TimeUnit.NANOSECONDS);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext handler) {
    if (handler.channel().isWritable()) {
      pump();
      port.encoder().release();
    }
  }

  // --- closing

  /** Closes the connection on behalf of the replica, which isn't notified. */
  void close() {
    pump();
    end();
  }

  /** Closes the connection for a reason that the log must name, and notifies the replica. */
  @Override
  public void refuse(String reason) {
    if (channel != null) {
      context.refusals().refused(reason, channel.remoteAddress());
    }
    fail(reason);
  }

  void fail(String reason) {
    if (closed) {
      return;
    }
    end();
    if (ours) {
      context.report(listener -> listener.leaderClosed(id, reason));
    } else if (introduced) {
      context.report(listener -> listener.learnerClosed(id));
    }
  }

  private void end() {
    if (!closed) {
      closed = true;
      port.forget(this);
      output.close();
      if (incoming != null) {
        port.discard(incoming);
      }
      if (attempt != null) {
        attempt.cancel();
      }
      if (channel != null) {
        channel.close();
      }
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext handler) {
    passOnPackets();
    fail("the other server closed the connection");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext handler, Throwable cause) {
    passOnPackets();
    Throwable inner = cause instanceof DecoderException ? cause.getCause() : cause;
    if (inner instanceof MalformedRecordException) {
      refuse("it sent a malformed message: " + inner.getMessage());
    } else if (inner instanceof UncheckedIOException) {
      refuse("its snapshot can't be stored in dataDir: " + inner.getMessage());
    } else if (inner instanceof SSLException failure) {
      refuse(QuorumTls.reason(failure));
    } else if (cause instanceof IOException) {
      fail(SocketErrors.reason(cause));
    } else {
      context.refusals().failed(cause, handler.channel().remoteAddress());
      fail("internal error: " + cause);
    }
  }
}
