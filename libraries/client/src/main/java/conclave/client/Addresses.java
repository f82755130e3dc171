package conclave.client;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The current addresses of a connection string.
 *
 * @param failures the reason for each name without an address
 */
record Addresses(List<InetSocketAddress> servers, Map<String, String> failures) {

  /** Looks up the addresses. Blocks as long as DNS doesn't answer. */
  static Addresses lookUp(ConnectString target) {
    Map<String, String> failures = new LinkedHashMap<>();
    List<InetSocketAddress> unresolved = new ArrayList<>(target.servers());
    String service = target.srvName();
    if (service != null) {
      try {
        unresolved.addAll(SrvRecords.lookUp(service));
      } catch (UnknownHostException e) {
        failures.put(service, String.valueOf(e.getMessage()));
      }
    }
    List<InetSocketAddress> resolved = new ArrayList<>();
    for (InetSocketAddress server : unresolved) {
      try {
        for (InetAddress address : InetAddress.getAllByName(server.getHostString())) {
          resolved.add(new InetSocketAddress(address, server.getPort()));
        }
      } catch (UnknownHostException e) {
        failures.put(server.getHostString() + ":" + server.getPort(), "no such host");
      }
    }
    return new Addresses(resolved, failures);
  }

  /** Whether the connection string consists of addresses, so that a look-up can't block. */
  static boolean areIn(ConnectString target) {
    return target.srvName() == null
        && target.servers().stream()
            .map(InetSocketAddress::getHostString)
            .allMatch(host -> NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host));
  }
}
