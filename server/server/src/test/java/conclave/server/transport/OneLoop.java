package conclave.server.transport;

import conclave.http.SocketShare;
import conclave.protocol.security.SessionBinding;
import conclave.protocol.security.Withdrawals;
import conclave.replica.Serving;
import conclave.replica.admission.Admission;
import conclave.server.admin.Report;
import conclave.server.admin.ServerMetrics;
import conclave.server.auth.Identities;
import conclave.server.config.AdmissionSettings;
import conclave.server.config.ServerConfig;
import conclave.server.config.ZooCfg;
import conclave.server.loop.Clock;
import conclave.server.loop.LoneReplica;
import conclave.server.loop.ReplicaLoop;
import conclave.server.loop.SharedTree;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.state.StateLimits;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.Storage;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.SimulatedDisk;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** A server with one event loop and without sockets. Tests run their steps on that event loop. */
final class OneLoop implements AutoCloseable {
  private final Storage storage =
      Storage.open(StorageOptions.in(Path.of("/data")), new SimulatedDisk(Faults.NONE));
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final SharedTree tree;
  private final IoLoops loops;
  private final IoLoop loop;
  private final ReplicaLoop replica;
  private final ClientPort port;

  /**
   * @param settings lines for zoo.cfg
   * @param properties of the command line
   */
  OneLoop(String settings, Map<String, String> properties) throws Exception {
    ServerConfig config = ZooCfg.parse("dataDir=/data\nclientPort=0\n" + settings, properties);
    ServerMetrics metrics = new ServerMetrics();
    StateConfig state =
        withLimits(StateConfig.DEFAULT, StateLimits.of(config.limits().maxRecordBytes()));
    tree = new SharedTree(storage.recover(state, Notices.NONE).state());
    loops = new IoLoops(1, Clock.SYSTEM, metrics);
    loops.watchTables().forEach(tree::attach);
    loop = loops.all().iterator().next();
    replica = LoneReplica.over(storage, tree, loops, metrics, this::failed);
    port =
        new ClientPort(
            new ClientPort.Parts(
                config,
                loops,
                tree,
                replica,
                new Identities(
                    config.security(), metrics, () -> Withdrawals.NONE, () -> SessionBinding.NONE),
                new Admission(AdmissionSettings.of(config), () -> 0),
                SocketShare.unlimited(),
                (letters, rest) -> Report.of(""),
                null,
                null,
                Clock.SYSTEM));
    loops.serve(Serving.ALL);
    replica.start();
  }

  private void failed(int exitCode, String what, Throwable cause) {
    failures.add(what + " " + cause);
  }

  IoLoop loop() {
    return loop;
  }

  ReplicaLoop replica() {
    return replica;
  }

  SharedTree tree() {
    return tree;
  }

  /** Runs an action on the event loop, without interruption. */
  <T> T run(Callable<T> action) throws Exception {
    return loop.eventLoop().submit(action).get(50, TimeUnit.SECONDS);
  }

  /** Adds a connection to a channel; on the event loop. */
  ClientConnection connect(EmbeddedChannel channel) {
    ClientConnection connection =
        new ClientConnection(port, loop, channel, InetAddress.getLoopbackAddress());
    channel.pipeline().addLast(connection);
    return connection;
  }

  @Override
  public void close() throws InterruptedException {
    replica.stop();
    loops.close();
    replica.close();
    storage.close();
    if (!failures.isEmpty()) {
      throw new AssertionError(failures);
    }
  }

  private static StateConfig withLimits(StateConfig base, StateLimits value) {
    return new StateConfig(
        base.extendedTypesEnabled(),
        base.enforceQuota(),
        base.skipAcl(),
        base.closeSessionPaths(),
        base.digestEnabled(),
        base.reconfigEnabled(),
        base.localSessionsEnabled(),
        base.authSchemes(),
        value,
        base.protection());
  }
}
