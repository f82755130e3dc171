package conclave.bench;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Processes of etcd or Conclave that serve etcd's API, with their default durability. */
final class EtcdServers implements UnderLoad {
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(2);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int HEALTH_TIMEOUT_MS = 2_000;

  enum Kind {
    ETCD("etcd"),
    CONCLAVE("Conclave");

    private final String title;

    Kind(String title) {
      this.title = title;
    }

    String title() {
      return title;
    }
  }

  private final List<ServerProcess> processes = new ArrayList<>();
  private final List<InetSocketAddress> addresses = new ArrayList<>();
  private final List<EtcdCommand> etcdCommands = new ArrayList<>();

  private record EtcdCommand(ProcessBuilder builder, InetSocketAddress address, Path log) {
    ServerProcess start() throws IOException {
      return new ServerProcess(builder.start(), address, log, Path.of("unused"), System.nanoTime());
    }
  }

  private EtcdServers() {}

  /** Starts servers in an empty directory, and waits until all of them are healthy. */
  static EtcdServers start(Kind kind, Size size, Launcher launcher, Path directory)
      throws IOException {
    EtcdServers servers = new EtcdServers();
    try {
      MemberConfig members = launcher.newEnsemble(size.servers());
      for (int id = 1; id <= members.size(); id++) {
        Path own = directory.resolve("member" + id);
        Files.createDirectories(own.resolve("data"));
        switch (kind) {
          case ETCD -> servers.startEtcd(own, members, id);
          case CONCLAVE -> servers.startConclave(launcher, own, members, id);
        }
      }
      servers.awaitHealth();
      return servers;
    } catch (IOException | RuntimeException e) {
      servers.close();
      throw e;
    }
  }

  private void startConclave(Launcher launcher, Path directory, MemberConfig members, int id)
      throws IOException {
    InetSocketAddress address = launcher.freeAddress();
    List<String> lines = new ArrayList<>(List.of("etcdClientPort=" + address.getPort()));
    if (members.size() > 1) {
      Files.writeString(directory.resolve("data").resolve("myid"), id + "\n");
      lines.addAll(members.lines());
    }
    processes.add(
        launcher.start(Implementation.CONCLAVE, directory, members.clients().get(id - 1), lines));
    addresses.add(address);
  }

  private void startEtcd(Path directory, MemberConfig members, int id) throws IOException {
    InetSocketAddress address = members.clients().get(id - 1);
    String peer = url(members.peers().get(id - 1));
    String cluster =
        IntStream.rangeClosed(1, members.size())
            .mapToObj(each -> "member" + each + "=" + url(members.peers().get(each - 1)))
            .collect(Collectors.joining(","));
    Path log = directory.resolve("server.log");
    ProcessBuilder builder =
        new ProcessBuilder(
            "etcd",
            "--name=member" + id,
            "--data-dir=" + directory.resolve("data"),
            "--listen-client-urls=" + url(address),
            "--advertise-client-urls=" + url(address),
            "--listen-peer-urls=" + peer,
            "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster=" + cluster,
            // Otherwise etcd spends CPU on a warning for each request that takes over 100 ms.
            "--logger=zap",
            "--log-level=error");
    builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
    builder.redirectErrorStream(true).redirectOutput(Redirect.appendTo(log.toFile()));
    EtcdCommand command = new EtcdCommand(builder, address, log);
    etcdCommands.add(command);
    processes.add(command.start());
    addresses.add(address);
  }

  /**
   * Restarts etcd's processes, but not Conclave's. Each read of etcd 3.4 copies a buffer that keeps
   * the size of the largest batch of writes, so reads after a bulk load are many times slower.
   */
  void restartEtcd() throws IOException {
    for (int i = 0; i < etcdCommands.size(); i++) {
      processes.get(i).close();
      processes.set(i, etcdCommands.get(i).start());
      awaitHealth();
    }
  }

  private static String url(InetSocketAddress address) {
    return "http://" + address.getAddress().getHostAddress() + ":" + address.getPort();
  }

  private void awaitHealth() throws IOException {
    long deadline = System.nanoTime() + PATIENCE_NANOS;
    for (int i = 0; i < addresses.size(); i++) {
      while (!isHealthy(addresses.get(i))) {
        if (System.nanoTime() - deadline > 0 || !isAlive()) {
          throw new IOException("the server does not serve\n" + processes.get(i).logTail());
        }
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
  }

  private static boolean isHealthy(InetSocketAddress address) {
    try {
      HttpURLConnection health =
          (HttpURLConnection)
              URI.create(url(address) + "/health").toURL().openConnection(Proxy.NO_PROXY);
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
  public InetSocketAddress address(long n) {
    return addresses.get((int) (n % addresses.size()));
  }

  @Override
  public InetSocketAddress front() {
    return address(0);
  }

  @Override
  public boolean isAlive() {
    return processes.stream().allMatch(ServerProcess::isAlive);
  }

  @Override
  public long cpuMicros() throws IOException {
    long micros = 0;
    for (ServerProcess process : processes) {
      micros += process.cpuMicros();
    }
    return micros;
  }

  /** Kills the processes, because their data is no longer needed. */
  @Override
  public void close() {
    processes.forEach(ServerProcess::kill);
  }
}
