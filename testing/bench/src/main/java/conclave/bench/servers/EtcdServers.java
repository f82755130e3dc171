package conclave.bench.servers;

import conclave.harness.ChildEnsemble;
import conclave.harness.FreePorts;
import conclave.harness.Http;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Processes of etcd or Conclave that serve etcd's API, with their default durability. */
public final class EtcdServers extends ServerGroup {
  private static final Duration HEALTH_LIMIT = Duration.ofSeconds(2);

  private final Implementation implementation;
  private final List<InetSocketAddress> healthChecks = new ArrayList<>();

  private EtcdServers(Implementation implementation) {
    this.implementation = implementation;
  }

  /** Starts servers in an empty directory, and waits until all of them are healthy. */
  public static EtcdServers start(
      Launcher common, Implementation implementation, Path directory, int size) throws IOException {
    Launcher launcher = common.forEnsemble(Tls.Use.ALL_OF_ETCD, directory, size);
    EtcdServers servers = new EtcdServers(implementation);
    ChildEnsemble<ServerProcess> ensemble = launcher.prepare(directory, size);
    try {
      for (int id = 1; id <= size; id++) {
        int port =
            implementation == Implementation.ETCD ? ensemble.server(id).port() : FreePorts.next();
        InetSocketAddress plain = new InetSocketAddress("127.0.0.1", port);
        servers.healthChecks.add(plain);
        servers.add(
            launcher.startMember(implementation, ensemble, id, List.of("etcdClientPort=" + port)),
            launcher.forLoad(id, plain));
      }
      servers.awaitServing();
      return servers;
    } catch (IOException | RuntimeException e) {
      servers.close();
      throw e;
    }
  }

  /**
   * Restarts etcd's processes, but not Conclave's. Each read of etcd 3.4 copies a buffer that keeps
   * the size of the largest batch of writes, so reads after a bulk load are many times slower.
   */
  public void restartEtcd() throws IOException {
    if (implementation == Implementation.ETCD) {
      for (ServerProcess member : members()) {
        member.stop();
        member.startAgain();
        awaitServing();
      }
    }
  }

  @Override
  public void awaitServing() {
    for (int i = 0; i < members().size(); i++) {
      InetSocketAddress address = healthChecks.get(i);
      members().get(i).awaitServing(() -> isHealthy(address));
    }
  }

  public static boolean isHealthy(InetSocketAddress address) {
    try {
      Http etcd = Http.at(address.getPort()).limit(HEALTH_LIMIT).header("Connection", "close");
      return etcd.sendToEtcd("GET", "/health", "").statusCode() == 200;
    } catch (IOException notUp) {
      return false;
    }
  }

  @Override
  public InetSocketAddress front() {
    return address(0);
  }
}
