package conclave.server.quorum;

import conclave.protocol.Notification;
import conclave.protocol.ServerState;
import conclave.replica.PeerListener;
import conclave.server.admin.RefusalLog;
import conclave.server.admin.ServerMetrics;
import conclave.server.config.ConfigException;
import conclave.server.config.ServerConfig.EnsembleServer;
import conclave.server.config.ServerConfig.QuorumAddress;
import conclave.server.config.ServerConfig.QuorumSecurity;
import conclave.server.config.ServerConfig.QuorumSockets;
import conclave.server.config.ZooCfg;
import conclave.server.loop.OutgoingSnapshot;
import conclave.server.names.NameService;
import conclave.server.transport.DescriptorBudget;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.Storage;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** An ensemble's configuration, and what is needed to start a member's network. */
final class Members {
  static final StateConfig STATE = StateConfig.DEFAULT;

  private final SortedMap<Long, EnsembleServer> servers = new TreeMap<>();
  private QuorumSecurity security = security(Map.of());
  private int greetingTimeoutMs = (int) RecordingInbox.PATIENCE_MS;
  private int heardWithinMs = 20_000;
  private int cnxTimeoutMs = 5000;
  private int connectLimitMs = 10_000;
  private NameService names = NameService.SYSTEM;
  private int openFiles = 65_536;
  private int observerMasterPort;
  private int maxPacketBytes = 4 << 20;
  private long maxQueuedBytes = 16 << 20;

  /** Adds a member with these ports on this machine, 0 for any. */
  Members with(long sid, int quorumPort, int electionPort) {
    return with(sid, new QuorumAddress("127.0.0.1", quorumPort, electionPort));
  }

  Members with(long sid, QuorumAddress... addresses) {
    servers.put(sid, new EnsembleServer(sid, List.of(addresses), false, null));
    return this;
  }

  /** Security settings from lines of a zoo.cfg. */
  static QuorumSecurity security(Map<String, ?> lines) {
    StringBuilder text = new StringBuilder("dataDir=/nowhere\nclientPort=0\n");
    lines.forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
    try {
      return ZooCfg.parse(text.toString(), Map.of()).ensemble().security();
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e);
    }
  }

  Members security(QuorumSecurity as) {
    security = as;
    return this;
  }

  Members names(NameService service) {
    names = service;
    return this;
  }

  Members openFiles(int limit) {
    openFiles = limit;
    return this;
  }

  Members greetingTimeoutMs(int ms) {
    greetingTimeoutMs = ms;
    return this;
  }

  Members heardWithinMs(int ms) {
    heardWithinMs = ms;
    return this;
  }

  Members cnxTimeoutMs(int ms) {
    cnxTimeoutMs = ms;
    return this;
  }

  Members connectLimitMs(int ms) {
    connectLimitMs = ms;
    return this;
  }

  Members observerMasterPort(int port) {
    observerMasterPort = port;
    return this;
  }

  Members maxQueuedBytes(long bytes) {
    maxQueuedBytes = bytes;
    return this;
  }

  private static Storage storage() {
    return Storage.open(StorageOptions.in(Path.of("/data")), SimulatedDisk.copyOf(Map.of()));
  }

  QuorumSettings settings(long sid) {
    QuorumSockets sockets =
        new QuorumSockets(
            cnxTimeoutMs, -1, 1, false, false, true, 1000, false, 100, 32 << 20, false);
    return new QuorumSettings(
        sid,
        Path.of("/data/myid"),
        servers,
        sockets,
        security,
        List.of(),
        greetingTimeoutMs,
        heardWithinMs,
        connectLimitMs,
        100,
        observerMasterPort,
        maxPacketBytes,
        maxQueuedBytes);
  }

  /** Starts a member's network and waits until its ports are open. */
  TestNetwork start(long sid, Consumer<Consumer<PeerListener>> inbox) throws Exception {
    AtomicReference<OutgoingSnapshot> snapshot = new AtomicReference<>();
    TestNetwork network =
        new TestNetwork(
            settings(sid),
            new QuorumNetwork.Parts(
                null,
                snapshot::get,
                (link, zxid) -> storage().receive(link, zxid, STATE, Notices.NONE),
                Runnable::run,
                new ServerMetrics().newRecorder(),
                System::nanoTime,
                bound -> ThreadLocalRandom.current().nextInt(bound),
                names,
                descriptors()),
            snapshot,
            inbox);
    try {
      network.start().get(RecordingInbox.PATIENCE_MS, TimeUnit.MILLISECONDS);
      return network;
    } catch (ExecutionException e) {
      network.stop();
      throw e;
    }
  }

  DescriptorBudget descriptors() {
    return new DescriptorBudget(
        openFiles,
        0,
        new DescriptorBudget.Needs(servers.size(), 1),
        new RefusalLog(
            LoggerFactory.getLogger(Members.class),
            System::nanoTime,
            new ServerMetrics().activity()));
  }

  /** A port for a peer that the test controls. */
  static ServerSocket listen() throws IOException {
    ServerSocket socket = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    socket.setSoTimeout((int) RecordingInbox.PATIENCE_MS);
    return socket;
  }

  static Notification vote(long leader, long round) {
    return new Notification(
        ServerState.LOOKING, leader, 0x100000001L, round, 1, Notification.VERSION, "version=0");
  }
}
