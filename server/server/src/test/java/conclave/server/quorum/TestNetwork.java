package conclave.server.quorum;

import conclave.protocol.Notification;
import conclave.protocol.QuorumPacket;
import conclave.replica.PeerListener;
import conclave.server.config.ServerConfig.EnsembleServer;
import conclave.server.loop.OutgoingSnapshot;
import conclave.server.loop.ReplicaLoop;
import conclave.storage.snapshot.SnapshotStreamWriter;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;

/** A {@link QuorumNetwork} with its own event loop, so that a test's thread can call it. */
final class TestNetwork {
  private final EventLoop loop = ReplicaLoop.newEventLoop();
  private final QuorumNetwork network;
  private final AtomicReference<OutgoingSnapshot> snapshot;
  private final Consumer<Consumer<PeerListener>> inbox;

  /**
   * @param snapshot the next one that the network sends
   */
  TestNetwork(
      QuorumSettings settings,
      QuorumNetwork.Parts parts,
      AtomicReference<OutgoingSnapshot> snapshot,
      Consumer<Consumer<PeerListener>> inbox) {
    this.snapshot = snapshot;
    this.inbox = inbox;
    network = new QuorumNetwork(settings, null, () -> false, why -> {}, loop, parts);
  }

  CompletableFuture<Void> start() {
    return network.start(inbox);
  }

  List<InetSocketAddress> electionAddresses() {
    return bound(network.electionListeners);
  }

  List<InetSocketAddress> quorumAddresses() {
    return bound(network.quorumListeners);
  }

  private List<InetSocketAddress> bound(List<PortBinding> listeners) {
    return loop.submit(() ->
            listeners.stream()
                .filter(each -> each.bound().isDone())
                .map(each -> each.bound().join())
                .toList())
        .syncUninterruptibly()
        .getNow();
  }

  List<LearnerTraffic> learners() {
    return network.learners();
  }

  void sendNotification(long sid, Notification notification) {
    loop.execute(() -> network.sendNotification(sid, notification));
  }

  void probe(long sid) {
    loop.execute(() -> network.probe(sid));
  }

  void connect(long link, long sid) {
    loop.execute(() -> network.connect(link, sid));
  }

  void connectToObserverMaster(long link, long sid) {
    loop.execute(() -> network.connectToObserverMaster(link, sid));
  }

  void hostObservers(boolean letIn) {
    loop.execute(() -> network.hostObservers(letIn));
  }

  void send(long link, QuorumPacket packet) {
    loop.execute(() -> network.send(link, packet));
  }

  void sendSnapshot(long link, SnapshotStreamWriter writer, Lock shared, Runnable done) {
    loop.execute(() -> {
      snapshot.set(new OutgoingSnapshot(writer, shared, done));
      network.sendSnapshot(link);
    });
  }

  void flushLinks() {
    loop.execute(network::flushLinks);
  }

  void flushHeartbeats() {
    loop.execute(network::flushHeartbeats);
  }

  void setReading(long link, boolean isReading) {
    loop.submit(() -> network.setReading(link, isReading)).syncUninterruptibly();
  }

  void members(SortedMap<Long, EnsembleServer> members) {
    loop.execute(() -> network.members(members));
  }

  void close(long link, String why) {
    loop.execute(() -> network.close(link, why));
  }

  void stop() {
    network.stop();
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
  }
}
