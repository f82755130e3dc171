package conclave.bench.servers;

import conclave.harness.FreePorts;
import conclave.harness.MemberPorts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/** Processes of etcd or Conclave that serve etcd's API, with their default durability. */
public final class EtcdServers extends ServerGroup {
  private static final int HEALTH_TIMEOUT_MS = 2_000;

  private final Implementation implementation;

  private EtcdServers(Implementation implementation) {
    this.implementation = implementation;
  }

  /** Starts servers in an empty directory, and waits until all of them are healthy. */
  public static EtcdServers start(
      Launcher launcher, Implementation implementation, Path directory, int size)
      throws IOException {
    EtcdServers servers = new EtcdServers(implementation);
    List<MemberPorts> ports = MemberPorts.free(size);
    try {
      for (int id = 1; id <= size; id++) {
        int port =
            implementation == Implementation.ETCD ? ports.get(id - 1).client() : FreePorts.next();
        servers.add(
            launcher.startMember(
                implementation, directory, ports, id, List.of("etcdClientPort=" + port)),
            new InetSocketAddress("127.0.0.1", port));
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
      InetSocketAddress address = address(i);
      members().get(i).awaitServing(() -> isHealthy(address));
    }
  }

  private static boolean isHealthy(InetSocketAddress address) {
    try {
      HttpURLConnection health =
          (HttpURLConnection)
              URI.create("http://127.0.0.1:" + address.getPort() + "/health")
                  .toURL()
                  .openConnection(Proxy.NO_PROXY);
      health.setReadTimeout(HEALTH_TIMEOUT_MS);
      try {
        return health.getResponseCode() == HttpURLConnection.HTTP_OK;
      } finally {
        health.disconnect();
      }
    } catch (IOException notUp) {
      return false;
    }
  }

  @Override
  public InetSocketAddress front() {
    return address(0);
  }
}
