package conclave.client;

import conclave.protocol.HostPort;
import conclave.protocol.Paths;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection string: {@code host:port,host:port/chroot}. The default port is 2181, and IPv6
 * addresses are in brackets. {@code srv:NAME/chroot} gets the servers from DNS, as in {@code
 * srv:_zookeeper._tcp.example.org}.
 *
 * <p>The client tries the servers in random order. If a name's look-up fails or takes more than 100
 * ms, it uses that name's last addresses. The chroot comes once, at the end: {@code a:1/x,b:2/x}
 * means one server with the chroot {@code /x,b:2/x}, as in ZooKeeper, and is a warning.
 *
 * @param servers unresolved, since names are looked up again in every round of attempts
 * @param srvName the name of the SRV records; null without
 * @param chroot the path that the client sees as its root; empty for none
 */
public record ConnectString(
    List<InetSocketAddress> servers, @Nullable String srvName, String chroot) {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectString.class);
  private static final int DEFAULT_PORT = 2181;
  private static final String SRV_PREFIX = "srv:";

  public ConnectString {
    servers = List.copyOf(servers);
  }

  /** Parses a connection string; throws an IllegalArgumentException that names the problem. */
  public static ConnectString parse(String text) {
    if (text.contains("://")) {
      throw new IllegalArgumentException(
          "\"" + text + "\" is a URL; the servers have the form host:port,host:port/chroot");
    }
    int slash = text.indexOf('/');
    String hosts = slash < 0 ? text : text.substring(0, slash);
    String chroot = slash < 0 ? "" : text.substring(slash);
    String problem = chroot.isEmpty() ? null : Paths.problem(chroot);
    if (problem != null) {
      throw new IllegalArgumentException("\"" + text + "\": " + problem);
    }
    String root = chroot.equals(Paths.ROOT) ? "" : chroot;
    if (hosts.startsWith(SRV_PREFIX)) {
      String name = hosts.substring(SRV_PREFIX.length());
      if (name.isEmpty()) {
        throw malformed(text);
      }
      return new ConnectString(List.of(), name, root);
    }
    List<InetSocketAddress> servers = new ArrayList<>();
    for (String server : hosts.split(",", -1)) {
      // Ignores empty entries like ZooKeeper's client, because generated lists may end with a
      // comma.
      if (!server.isBlank()) {
        servers.add(parseServer(server.strip(), text));
      }
    }
    if (servers.isEmpty()) {
      throw malformed(text);
    }
    return new ConnectString(servers, null, root);
  }

  private static InetSocketAddress parseServer(String server, String text) {
    HostPort address = HostPort.parse(server, DEFAULT_PORT);
    if (address == null || address.port() == 0) {
      throw malformed(text);
    }
    return InetSocketAddress.createUnresolved(address.host(), address.port());
  }

  private static IllegalArgumentException malformed(String text) {
    return new IllegalArgumentException(
        "\""
            + text
            + "\" is not a connection string, which has the form host:port,host:port/chroot");
  }

  /**
   * Logs a warning for a string like {@code a:1/x,b:2/x}. It isn't refused, since a path may
   * contain commas and ZooKeeper's client reads it in the same way.
   */
  void warnIfChrootHidesServers(String text) {
    if (chroot.contains(",")) {
      LOG.warn(
          "The connection string \"{}\" has the chroot \"{}\": everything after the first / is a"
              + " path, not a server. Write the chroot once, after the last server:"
              + " host:port,host:port/chroot",
          text,
          chroot);
    }
  }

  /** Converts a client's path to the server's path. */
  String toServer(String path) {
    if (chroot.isEmpty()) {
      return path;
    }
    return path.equals(Paths.ROOT) ? chroot : chroot + path;
  }

  /** Converts a server's path to the client's path. A path outside the chroot is unchanged. */
  String toClient(String path) {
    if (chroot.isEmpty() || !path.startsWith(chroot)) {
      return path;
    }
    String rest = path.substring(chroot.length());
    if (rest.isEmpty()) {
      return Paths.ROOT;
    }
    return rest.charAt(0) == '/' ? rest : path;
  }
}
