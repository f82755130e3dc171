package conclave.http;

import io.netty.util.NetUtil;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The names under which a port is known. A website can point its own name at the port's address
 * (DNS rebinding), and then reads the answers in a visitor's browser. Its requests have that name
 * as their {@code Host}.
 */
public final class HostNames {
  /** Names that no website can own: those of RFC 6761, and the usual ones of /etc/hosts. */
  private static final Pattern LOCALHOST =
      Pattern.compile("(.+\\.)?localhost\\.?|localhost\\.localdomain|ip6-localhost");

  private final Set<String> names;

  /** IP addresses and {@code localhost} needn't be listed. */
  public HostNames(Collection<String> names) {
    this.names =
        names.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
  }

  /** Returns the host of a request in lower case, without the port; empty if it has none. */
  public static String of(RequestHead request) {
    String host = String.join(",", request.headers("Host")).toLowerCase(Locale.ROOT);
    return NetUtil.isValidIpV6Address(host) ? host : host.replaceFirst(":\\d*$", "");
  }

  /** Whether the request's host is known. Browsers never omit it. */
  public boolean admit(RequestHead request) {
    String host = of(request);
    return host.isEmpty()
        || LOCALHOST.matcher(host).matches()
        || names.contains(host)
        || NetUtil.isValidIpV4Address(host)
        || NetUtil.isValidIpV6Address(host);
  }
}
