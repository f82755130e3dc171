package conclave.launch.secure;

import conclave.launch.LaunchException;
import conclave.protocol.HostPort;
import conclave.server.ExitCode;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Where a member runs.
 *
 * @param name of its folder and its certificate
 */
public record Site(long id, String name, String host, Ports ports, boolean isObserver) {
  /** The ports of a member. */
  public record Ports(int client, int quorum, int election, int etcd, int admin) {
    public static final Ports DEFAULT = new Ports(2281, 2888, 3888, 2379, 8080);

    /** Fails unless these are five different ports. */
    public void check() throws LaunchException {
      if (Stream.of(client, quorum, election, etcd, admin)
              .filter(port -> port > 0 && port <= 65_535)
              .distinct()
              .count()
          < 5) {
        throw new LaunchException(
            ExitCode.BAD_INVOCATION, "The five ports must differ, and be from 1 to 65535.");
      }
    }
  }

  /** Returns a voter whose folder has the name of its host. */
  public static Site of(long id, String typedHost, Ports ports) throws LaunchException {
    String host = host(typedHost);
    return new Site(id, host, host, ports, false);
  }

  /** Returns a host name in lower case, or an address without brackets. */
  public static String host(String typed) throws LaunchException {
    String host = typed.toLowerCase(Locale.ROOT).replaceFirst("^\\[(.*)]$", "$1");
    boolean isName =
        host.matches("[a-z0-9]([a-z0-9-]*[a-z0-9])?(\\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*");
    boolean isBadAddress = host.matches("[\\d.]+") && !NetUtil.isValidIpV4Address(host);
    if (isBadAddress || !isName && !NetUtil.isValidIpV6Address(host) || host.matches("[0.:]+")) {
      throw new LaunchException(
          ExitCode.BAD_INVOCATION,
          "\"" + typed + "\" is no host. Give a name or an address, without a port.");
    }
    return host;
  }

  /** Returns its line for {@code zoo.cfg}, without {@code server.} in front. */
  public String line() {
    return "%d=%s:%d%s"
        .formatted(
            id, new HostPort(host, ports.quorum), ports.election, isObserver ? ":observer" : "");
  }

  public HostPort clientAddress() {
    return new HostPort(host, ports.client);
  }

  /** Several members share a machine by its loopback addresses, and others must not reach them. */
  boolean isLocal() {
    return host.matches("127\\.\\d+\\.\\d+\\.\\d+|::1|localhost");
  }

  /** Returns what its certificate names. */
  List<String> names() {
    return host.equals("127.0.0.1") ? List.of(host, "localhost") : List.of(host);
  }
}
