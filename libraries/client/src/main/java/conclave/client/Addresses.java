package conclave.client;

import conclave.protocol.HostPort;
import conclave.protocol.LookUpFailure;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The current addresses of a connection string.
 *
 * @param byName the addresses of each unresolved server
 * @param failures the reason for each name whose look-up has failed
 */
record Addresses(
    Map<InetSocketAddress, List<InetSocketAddress>> byName, Map<String, String> failures) {
  static final String NO_SUCH_HOST = "no such host";
  static final Addresses NONE = new Addresses(Map.of(), Map.of());

  /** Looks up a host; may block. */
  interface NameService {
    InetAddress[] addresses(String host) throws UnknownHostException;
  }

  /** Looks up the addresses. Blocks as long as DNS doesn't answer. */
  static Addresses lookUp(ConnectString target) {
    return NONE.renewed(target, InetAddress::getAllByName);
  }

  /**
   * Looks up the addresses again. A name keeps its addresses if its look-up fails, unless the name
   * is deleted: another server may get them then.
   */
  Addresses renewed(ConnectString target, NameService names) {
    Map<String, String> failed = new LinkedHashMap<>();
    Set<InetSocketAddress> unresolved = new LinkedHashSet<>(target.servers());
    String service = target.srvName();
    if (service != null) {
      try {
        unresolved.addAll(SrvRecords.lookUp(service));
      } catch (UnknownHostException e) {
        failed.put(service, String.valueOf(e.getMessage()));
        unresolved.addAll(byName.keySet());
      }
    }
    Map<InetSocketAddress, List<InetSocketAddress>> found = new LinkedHashMap<>();
    for (InetSocketAddress server : unresolved) {
      try {
        found.put(
            server,
            Stream.of(names.addresses(server.getHostString()))
                .map(address -> new InetSocketAddress(address, server.getPort()))
                .toList());
      } catch (UnknownHostException e) {
        failed.put(new HostPort(server.getHostString(), server.getPort()).toString(), NO_SUCH_HOST);
        if (!LookUpFailure.isNoSuchName(e.getMessage())) {
          found.put(server, byName.getOrDefault(server, List.of()));
        }
      }
    }
    return new Addresses(found, failed);
  }

  List<InetSocketAddress> servers() {
    return byName.values().stream().flatMap(List::stream).toList();
  }

  /** Whether the connection string consists of addresses, so that a look-up can't block. */
  static boolean areIn(ConnectString target) {
    return target.srvName() == null
        && target.servers().stream()
            .map(InetSocketAddress::getHostString)
            .allMatch(host -> NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host));
  }
}
