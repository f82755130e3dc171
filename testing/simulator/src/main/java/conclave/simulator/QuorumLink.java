package conclave.simulator;

import conclave.protocol.JuteWriter;
import conclave.protocol.LeaderInfo;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketDecoder;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Zxid;
import conclave.replica.peers.LearnerAdmission;
import conclave.state.Notices;
import conclave.state.SnapshotImage;
import conclave.storage.snapshot.ReceivedSnapshot;
import conclave.storage.snapshot.SnapshotStreamWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** A connection for quorum packets. It carries bytes in the production encoding. */
final class QuorumLink implements Network.Handler, LearnerAdmission.Link {
  private static final int MAX_DATA = 4 << 20;

  /** What Netty reads from a socket between two batches. */
  private static final int READ_BYTES = 1 << 20;

  private static final long READING = Long.MAX_VALUE;

  /** The size of the pieces in which a snapshot is sent. */
  private static final int PIECE_BYTES = 2048;

  /** Pieces of a snapshot that the network takes before the sender waits. */
  private static final int MAX_PIECES_IN_FLIGHT = 4;

  /**
   * @param activity sessions for {@link SessionActivity#reported}; invisible for production code
   */
  private record Chunk(byte[] bytes, Map<Long, Integer> activity) {}

  private final QuorumLinks links;
  private final SimulatedHost host;
  private final SplittableRandom random;
  final long number;
  private Network.@Nullable End end;
  private final JuteWriter out = new JuteWriter(512);
  private final QuorumPacketDecoder decoder = new QuorumPacketDecoder(MAX_DATA);

  /** For the PING answers in {@link #out}. */
  private Map<Long, Integer> activity = Map.of();

  private @Nullable SnapshotImage image;
  private @Nullable SnapshotStreamWriter outgoing;

  /** What follows the outgoing snapshot. */
  private final List<Chunk> behindSnapshot = new ArrayList<>();

  /** Whether the replica has more for this link than it had room for. */
  private boolean isRoomAwaited;

  private @Nullable ReceivedSnapshot incoming;
  private boolean hasDiskFailed;

  /** The end of the history that the leader has sent so far. */
  private long sentZxid;

  /** Flushed bytes that leave later in the current batch. */
  private long delayedBytes;

  private final ArrayDeque<Chunk> unread = new ArrayDeque<>();
  private long unprocessedBytes;
  private long sid;
  private String address = "";
  private long reads;
  private long packetsRead;
  private boolean hasSent;

  /** Whether the replica knows this link. Until then, its packets are held. */
  private boolean isAdmitted;

  private final List<QuorumPacket> held = new ArrayList<>();

  /** Used on a link to a leader. */
  private final ZooKeeperChecker zooKeeper;

  private boolean hasHeartbeats;
  private boolean isUpToDate;

  /** The batch in which the replica has stopped reading. */
  private long pausedMs = READING;

  QuorumLink(QuorumLinks links, SimulatedHost host, SplittableRandom random, long number) {
    this.links = links;
    this.host = host;
    this.random = random;
    this.number = number;
    this.isAdmitted = number < 0;
    this.zooKeeper = new ZooKeeperChecker(host.member.sid(), host.ensemble.options().tickTimeMs);
  }

  void connected(Network.End established) {
    end = established;
    sid = established.peerSid();
    address = host.ensemble.network().addresses.of(sid);
    established.onAcknowledged(this::reportRoom);
  }

  // --- admission

  @Override
  public long sid() {
    return sid;
  }

  @Override
  public String address() {
    return address;
  }

  @Override
  public long reads() {
    return reads;
  }

  @Override
  public boolean owesAnswer() {
    return hasSent && packetsRead == 1;
  }

  @Override
  public void hold() {
    host.log(() -> "holds link " + number);
  }

  @Override
  public void admit() {
    inputIfOpen(() -> host.replica().learnerConnected(number));
    isAdmitted = true;
    held.forEach(packet -> inputIfOpen(() -> deliver(packet)));
    held.clear();
  }

  @Override
  public void refuse(String why) {
    host.log(() -> "refuses link " + number + ": " + why);
    links.close(number);
  }

  // --- outgoing

  void send(QuorumPacket packet) {
    host.scheduler.mix(packet.zxid() * 31 + packet.typeCode());
    host.log(() -> "-> link " + number + ": " + packet);
    if (out.length() == 0) {
      links.mustFlush(this);
    }
    packet.write(out);
    hasSent = true;
    if (number < 0 && packet.is(QuorumPacketType.PING)) {
      activity = host.activity.takeUnreported();
    }
    if (number < 0) {
      host.ensemble.mutation().check(() -> zooKeeper.sent(packet, host.batches.nowMs()));
    }
  }

  long roomBytes() {
    long room = room();
    isRoomAwaited |= room <= 0;
    return room;
  }

  private long room() {
    return outgoing != null || end == null
        ? 0
        : host.ensemble.options().windowBytes - out.length() - delayedBytes - end.bytesInFlight();
  }

  private void reportRoom() {
    if (isRoomAwaited && room() > 0) {
      isRoomAwaited = false;
      host.run(() -> inputIfOpen(() -> host.replica().learnerProgress(number, false)));
    }
  }

  void flush() {
    if (out.length() > 0) {
      Chunk chunk = new Chunk(out.toByteArray(), activity);
      out.reset();
      activity = Map.of();
      if (outgoing != null) {
        behindSnapshot.add(chunk);
      } else {
        transmit(chunk);
      }
    }
  }

  private void transmit(Chunk chunk) {
    Network.End to = end;
    if (to != null) {
      delayedBytes += chunk.bytes().length;
      host.batches.output(() -> {
        delayedBytes -= chunk.bytes().length;
        sendInParts(to, chunk);
      });
    }
  }

  /** A message arrives whole, whereas TCP delivers the first bytes while it sends the others. */
  private void sendInParts(Network.End to, Chunk chunk) {
    byte[] bytes = chunk.bytes();
    int partBytes = Math.toIntExact(host.ensemble.options().bandwidth);
    int from = 0;
    for (; partBytes > 0 && bytes.length - from > partBytes; from += partBytes) {
      to.send(new Chunk(Arrays.copyOfRange(bytes, from, from + partBytes), Map.of()), partBytes);
    }
    byte[] rest = from == 0 ? bytes : Arrays.copyOfRange(bytes, from, bytes.length);
    to.send(new Chunk(rest, chunk.activity()), rest.length);
  }

  void sendSnapshot(SnapshotImage snapshot) {
    send(new QuorumPacket(QuorumPacketType.SNAP, snapshot.zxid()));
    flush();
    image = snapshot;
    outgoing = new SnapshotStreamWriter(snapshot);
    host.after(random.nextLong(Scheduler.MS), this::sendPiece);
  }

  private void sendPiece() {
    SnapshotStreamWriter writer = outgoing;
    if (writer == null || end == null) {
      return;
    }
    if (delayedBytes == 0 && end.inFlight() < MAX_PIECES_IN_FLIGHT) {
      JuteWriter piece = new JuteWriter(2 * PIECE_BYTES);
      boolean hasMore = writer.write(piece, PIECE_BYTES);
      transmit(new Chunk(piece.toByteArray(), Map.of()));
      host.input(() -> host.replica().learnerProgress(number, false));
      if (!hasMore) {
        endSnapshot();
        behindSnapshot.forEach(this::transmit);
        behindSnapshot.clear();
        return;
      }
    }
    host.after(200 + random.nextLong(Scheduler.MS), this::sendPiece);
  }

  private void endSnapshot() {
    if (outgoing != null && image != null) {
      outgoing.close();
      host.snapshots.endImage(image);
      outgoing = null;
      image = null;
    }
  }

  // --- incoming

  @Override
  public void received(Object message) {
    unread.addLast((Chunk) message);
    readAvailable();
  }

  /**
   * Only a serving learner's link without heartbeats pauses, because its sessions depend on PINGs.
   * The others show that the replica handles the packets that are already on their way to it.
   */
  void setReading(boolean isReading) {
    if (isUpToDate && !hasHeartbeats) {
      pausedMs = isReading ? READING : host.batches.nowMs();
      host.after(0, this::readAvailable);
    }
  }

  void batchEnded() {
    long nowMs = host.batches.nowMs();
    if (pausedMs < nowMs) {
      host.ensemble.mutation().check(() -> zooKeeper.stayedUnread(nowMs));
    }
  }

  private void readAvailable() {
    while (!unread.isEmpty() && unprocessedBytes < READ_BYTES && pausedMs == READING) {
      Chunk chunk = unread.removeFirst();
      read(chunk);
      if (host.ensemble.options().starved) {
        unprocessedBytes += chunk.bytes().length;
        host.run(() -> host.input(() -> processed(chunk)));
      }
    }
  }

  private void processed(Chunk chunk) {
    unprocessedBytes -= chunk.bytes().length;
    if (!unread.isEmpty()) {
      host.after(0, this::readAvailable);
    }
  }

  private void read(Chunk chunk) {
    byte[] bytes = chunk.bytes();
    long packetsBefore = packetsRead;
    if (host.ensemble.options().torn && bytes.length > 1) {
      int cut = 1 + random.nextInt(bytes.length - 1);
      host.run(() -> decode(bytes, 0, cut));
      host.run(() -> decode(bytes, cut, bytes.length - cut));
    } else {
      host.run(() -> decode(bytes, 0, bytes.length));
    }
    if (packetsRead == packetsBefore && isAdmitted && incoming == null) {
      host.run(() -> inputIfOpen(this::reportPartOfPacket));
    }
    if (!chunk.activity().isEmpty()) {
      host.run(() -> host.input(() -> noteActivity(chunk)));
    }
  }

  private void reportPartOfPacket() {
    if (number > 0) {
      host.replica().learnerProgress(number, true);
    } else {
      host.replica().leaderProgress(number);
    }
  }

  /** A server that has closed the link, as after a pause, never reads the report. */
  private void noteActivity(Chunk chunk) {
    if (links.isOpen(this)) {
      host.activity.reported(chunk.activity(), host.turnMs());
    }
  }

  private void decode(byte[] bytes, int from, int length) {
    if (!links.isOpen(this) || hasDiskFailed) {
      return;
    }
    reads++;
    decoder.feed(bytes, from, length);
    try {
      decodeAll();
    } catch (UncheckedIOException e) {
      hasDiskFailed = true;
      if (end != null) {
        end.end(false);
      }
      closed("the snapshot can't be stored");
    }
  }

  private void decodeAll() {
    while (true) {
      if (decoder.isRaw() && !decodeSnapshot()) {
        return;
      }
      QuorumPacket packet = decoder.next();
      if (packet != null) {
        decoded(packet);
      } else if (!decoder.isRaw()) {
        return;
      }
    }
  }

  private void decoded(QuorumPacket packet) {
    if (packet.is(QuorumPacketType.SNAP)) {
      try {
        incoming = host.storage().receive(number, packet.zxid(), host.stateConfig(), Notices.NONE);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    if (isAdmitted) {
      inputIfOpen(() -> deliver(packet));
    } else {
      held.add(packet);
    }
    if (++packetsRead == 1 && number > 0) {
      links.introduced(this);
    }
  }

  /** Adds an input that is dropped if the link is closed before its batch. */
  private void inputIfOpen(Runnable input) {
    host.input(() -> {
      if (links.isOpen(this)) {
        input.run();
      }
    });
  }

  private void deliver(QuorumPacket packet) {
    Mutation mutation = host.ensemble.mutation();
    if (number > 0) {
      mutation.check(() -> ExtensionModel.checkReceived(packet, host.features()));
      host.replica().learnerPacket(number, packet);
      return;
    }
    observe(packet);
    mutation.check(() -> zooKeeper.received(packet, host.batches.nowMs()));
    if (mutation.entersEpochAt(packet)) {
      host.writeCurrent(Zxid.epoch(packet.zxid()));
    }
    host.replica().leaderPacket(number, packet);
    long logged = host.replica().history().lastZxid();
    if (mutation.durableAt(packet) && logged > host.replica().history().durableZxid()) {
      host.replica().durable(logged);
    }
  }

  /** Notes what the invariants need to know of a leader's packets. */
  private void observe(QuorumPacket packet) {
    if (packet.is(QuorumPacketType.LEADERINFO)) {
      host.memberState.proposedEpoch = Zxid.epoch(packet.zxid());
      // A confused leader may send an unreadable packet.
      host.ensemble.mutation().check(() -> noteFeatures(packet));
    } else if (packet.is(QuorumPacketType.UPTODATE)) {
      isUpToDate = true;
    } else if (packet.is(QuorumPacketType.PROMOTE)) {
      host.memberState.isObserving = false;
    } else if (packet.is(QuorumPacketType.DIFF)) {
      sentZxid = host.replica().history().lastZxid();
    } else if (packet.is(QuorumPacketType.TRUNC) || packet.is(QuorumPacketType.SNAP)) {
      sentZxid = packet.zxid();
    } else if (packet.is(QuorumPacketType.PROPOSAL)) {
      sentZxid = Math.max(sentZxid, packet.zxid());
    } else if (packet.is(QuorumPacketType.NEWLEADER)) {
      host.memberState.beforeNewLeader = sentZxid;
    }
  }

  private void noteFeatures(QuorumPacket leaderInfo) {
    int features = LeaderInfo.read(leaderInfo.requiredData()).features() & host.features();
    hasHeartbeats = (features & QuorumFeatures.HEARTBEATS) != 0;
  }

  /** Returns false if more bytes of the snapshot are needed. */
  private boolean decodeSnapshot() {
    ReceivedSnapshot snapshot = Objects.requireNonNull(incoming);
    decoder.drain(snapshot::feed);
    if (!snapshot.isDone()) {
      host.input(() -> host.replica().leaderProgress(number));
      return false;
    }
    incoming = null;
    decoder.resume();
    host.input(() -> host.replica().leaderSnapshot(number, snapshot));
    return true;
  }

  // --- the end

  @Override
  public void closed() {
    host.run(() -> closed("the connection was closed"));
  }

  void closed(String why) {
    // An input, so that the replica gets everything that has arrived before.
    host.input(() -> {
      if (links.remove(this)) {
        endTransfers();
        if (number < 0) {
          host.replica().leaderClosed(number, why);
        } else if (isAdmitted) {
          host.replica().learnerClosed(number);
        }
      }
    });
  }

  private void discardIncoming() {
    if (incoming != null && host.isAlive()) {
      incoming.close();
    }
  }

  void endTransfers() {
    endSnapshot();
    discardIncoming();
  }

  void end(boolean silently) {
    endSnapshot();
    if (end != null) {
      end.end(silently);
    }
  }
}
