package conclave.launch.secure;

import conclave.launch.LaunchException;
import conclave.protocol.EnsembleMember;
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
public record Site(
    long id, String name, String host, Ports ports, boolean isObserver, Extras extras) {
  public Site(long id, String name, String host, Ports ports, boolean isObserver) {
    this(id, name, host, ports, isObserver, Extras.NONE);
  }

  /**
   * What the operator may choose for one member, or for all.
   *
   * @param altNames further names and addresses by which clients connect
   * @param dataDir an absolute path on the host; empty for {@code data} in the member's folder
   */
  public record Extras(List<String> altNames, String dataDir) {
    public static final Extras NONE = new Extras(List.of(), "");
  }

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
    String host = HostPort.unbracketed(typed.toLowerCase(Locale.ROOT));
    boolean isName = host.matches("\\w([\\w-]*\\w)?(\\.\\w([\\w-]*\\w)?)*");
    boolean isBadAddress = host.matches("[\\d.]+") && !NetUtil.isValidIpV4Address(host);
    if (isBadAddress || !isName && !NetUtil.isValidIpV6Address(host) || host.matches("[0.:]+")) {
      throw new LaunchException(
          ExitCode.BAD_INVOCATION,
          "\"" + typed + "\" is no host. Give a name or an address, without a port.");
    }
    return host;
  }

  public Site with(Extras other) {
    return new Site(id, name, host, ports, isObserver, other);
  }

  /** Returns the site with the names of all members, and their data directory unless it has one. */
  public Site completedBy(Extras shared) {
    return with(
        new Extras(
            Stream.concat(extras.altNames.stream(), shared.altNames.stream()).toList(),
            extras.dataDir.isEmpty() ? shared.dataDir : extras.dataDir));
  }

  /** Returns the site with the id, the role and the ports of the ensemble's line. */
  Site as(EnsembleMember member) {
    EnsembleMember.Address at = member.addresses().get(0);
    Ports actual =
        new Ports(ports.client, at.quorumPort(), at.electionPort(), ports.etcd, ports.admin);
    return new Site(member.serverId(), name, host, actual, member.observer(), extras);
  }

  EnsembleMember member() {
    return new EnsembleMember(
        id,
        List.of(new EnsembleMember.Address(host, ports.quorum, ports.election)),
        isObserver,
        null);
  }

  /** Returns its line for {@code zoo.cfg}, without {@code server.} in front. */
  public String line() {
    return "%s=%s:%s%s"
        .formatted(
            id, new HostPort(host, ports.quorum), ports.election, isObserver ? ":observer" : "");
  }

  public HostPort clientAddress() {
    return new HostPort(host, ports.client);
  }

  public HostPort adminAddress() {
    return new HostPort(host, ports.admin);
  }

  /** Several members share a machine by its loopback addresses, and others must not reach them. */
  boolean isLocal() {
    return host.matches("127\\.\\d+\\.\\d+\\.\\d+|::1|localhost");
  }

  /** Returns what its certificate names. */
  List<String> names() {
    Stream<String> own = host.equals("127.0.0.1") ? Stream.of(host, "localhost") : Stream.of(host);
    return Stream.concat(own, extras.altNames.stream()).distinct().toList();
  }
}
