package conclave.console;

import conclave.console.access.Backend;
import conclave.console.ensemble.Member;
import conclave.console.history.BoundedArchive;
import conclave.console.web.JsonEndpoint;
import conclave.harness.ChildServer;
import conclave.harness.FreePorts;
import conclave.harness.MemberPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Three servers as processes, and a console behind a proxy. */
final class ThreeServers implements AutoCloseable {
  final List<ChildServer> servers = new ArrayList<>();
  final SubPathProxy proxy = new SubPathProxy();
  final JsonEndpoint etcd = Fixture.endpoint(FreePorts.next(), "");
  final Api api;
  private final Console console;

  ThreeServers(Path home) throws IOException {
    this(home, Servers.class);
  }

  ThreeServers(Path home, Class<?> main) throws IOException {
    List<MemberPorts> ports = MemberPorts.free(3);
    List<Member> members = new ArrayList<>();
    for (int id = 1; id <= ports.size(); id++) {
      ChildServer server = new ChildServer(home.resolve("server" + id), ports.get(id - 1).client());
      int adminPort = FreePorts.next();
      List<String> settings = new ArrayList<>(MemberPorts.serverLines(ports));
      settings.addAll(
          List.of(
              "initLimit=30",
              "syncLimit=15",
              "autopurge.purgeInterval=1",
              "admin.serverPort=" + adminPort,
              "etcdClientPort=" + (id == 1 ? etcd.port().url().getPort() : 0)));
      server.writeMyId(id);
      Servers.start(server, main.getName(), settings);
      servers.add(server);
      members.add(
          new Member(
              InetSocketAddress.createUnresolved("127.0.0.1", server.port()),
              Fixture.endpoint(adminPort, "/commands")));
    }
    servers.forEach(ChildServer::awaitServing);
    Path data = servers.get(0).dataDirectory();
    var port =
        new ConsoleOptions.Port(
            new InetSocketAddress("127.0.0.1", 0),
            null,
            false,
            List.of(URI.create(proxy.url())),
            List.of());
    console =
        new Console(
            new ConsoleOptions(
                port,
                Backend.of(
                    servers.stream()
                        .map(ChildServer::connectString)
                        .collect(Collectors.joining(","))),
                () -> members,
                Fixture.keysAt(etcd),
                new BoundedArchive(data, data)));
    proxy.start(console.url());
    api = new Api(console.url(), Map.of());
  }

  @Override
  public void close() {
    proxy.close();
    console.close();
    servers.forEach(ChildServer::close);
  }
}
