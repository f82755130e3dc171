package conclave.admin.connection;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Compares host names and addresses. Names are looked up, which blocks. */
public final class Hosts {
  private Hosts() {}

  /** Whether the host stands for all addresses of a machine, such as {@code 0.0.0.0}. */
  public static boolean isWildcard(String host) {
    return host.matches("[\\[\\]0.:]*");
  }

  public static boolean isLoopback(String host) {
    return addresses(host).stream().anyMatch(InetAddress::isLoopbackAddress);
  }

  public static boolean isSame(String one, String other) {
    return one.equalsIgnoreCase(other)
        || addresses(one).stream().anyMatch(addresses(other)::contains);
  }

  private static List<InetAddress> addresses(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }
}
