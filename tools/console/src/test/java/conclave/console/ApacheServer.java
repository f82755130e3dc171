package conclave.console;

import conclave.admin.connection.Target;
import conclave.console.access.Backend;
import conclave.console.ensemble.Member;
import conclave.harness.ChildServer;
import conclave.harness.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** ZooKeeper's server as a process without an AdminServer, and a console in front of it. */
final class ApacheServer implements AutoCloseable {
  final Api api;
  private final ChildServer server;
  private final Console console;

  ApacheServer(Path home) throws IOException {
    server = new ChildServer(home, FreePorts.next());
    Path config =
        server.writeConfig(
            Servers.settings("admin.enableServer=false", "4lw.commands.whitelist=*"));
    server.start(Servers.command("org.apache.zookeeper.server.ZooKeeperServerMain").with(config));
    server.awaitServing();
    console =
        new Console(
            new ConsoleOptions(
                new ConsoleOptions.Port(
                    new InetSocketAddress("127.0.0.1", 0), null, false, List.of(), List.of()),
                new Backend(Target.of(server.connectString()), "SHA1", 0xfffff),
                () -> List.of(new Member(server.address(), null)),
                null,
                null));
    api = new Api(console.url(), Map.of());
  }

  @Override
  public void close() {
    console.close();
    server.close();
  }
}
