package conclave.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the proxy for a URL: by Java's properties, else by curl's variables. Resolves no name.
 *
 * @param usesHttpProxyForTls whether HTTP's proxy is the default for HTTPS, as in AWS's SDK
 */
record ProxyRules(
    Function<String, @Nullable String> variables,
    Function<String, @Nullable String> properties,
    boolean usesHttpProxyForTls) {
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?i)(?:https?://)?(?:(?!.*://)(.*)@)?([\\w.-]+|\\[.+])(?::(\\d{1,5}))?(?:/[^@]*)?");
  private static final int LAST_PORT = 65_535;

  /**
   * @param login {@code user:password}; empty for none
   * @param advice ends the message of a failed request; empty without a proxy
   */
  record Route(Proxy proxy, String login, String advice) {
    static final Route DIRECT = new Route(Proxy.NO_PROXY, "", "");
    static final String LOGIN_HEADER = "Proxy-Authorization";

    String authorization() {
      return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
    }

    /** Returns the whole line; empty without a login. */
    String loginHeader() {
      return login.isEmpty() ? "" : LOGIN_HEADER + ": " + authorization() + "\r\n";
    }
  }

  /** Throws if the setting that applies is malformed. */
  Route routeTo(URI target) throws IOException {
    String host = bare(target.toURL().getHost());
    if (isLocal(host) || isListed(host, properties.apply("http.nonProxyHosts"))) {
      return Route.DIRECT;
    }
    List<String> schemes =
        usesHttpProxyForTls ? List.of(target.getScheme(), "http") : List.of(target.getScheme());
    for (String scheme : schemes) {
      if (!property(scheme + ".proxyHost", "").isEmpty()) {
        return ofProperties(scheme, host);
      }
    }
    for (String scheme : schemes) {
      String name = spelling(scheme + "_proxy");
      if (!valueOf(name).isEmpty()) {
        return isListed(host, withoutPort(valueOf(spelling("no_proxy")), target))
            ? Route.DIRECT
            : ofVariable(name, host);
      }
    }
    // The JDK also knows SOCKS and the desktop's settings.
    return new Route(ProxySelector.getDefault().select(target).get(0), "", "");
  }

  private Route ofProperties(String scheme, String host) throws IOException {
    String user = property(scheme + ".proxyUser", "");
    return through(
        property(scheme + ".proxyHost", ""),
        property(scheme + ".proxyPort", scheme.equals("https") ? "443" : "80"),
        user.isEmpty() ? "" : user + ":" + property(scheme + ".proxyPassword", ""),
        "-D" + scheme + ".proxyHost",
        host + " to -Dhttp.nonProxyHosts");
  }

  private Route ofVariable(String name, String host) throws IOException {
    Matcher parts = ADDRESS.matcher(valueOf(name));
    String bypass = host + " to " + spelling("no_proxy");
    // The JDK has no TLS to a proxy, so the password would travel in plain text.
    if (!parts.matches() || valueOf(name).matches("(?i)https://.*@.*")) {
      throw new IOException(
          name + " must have the form http://HOST:PORT. Correct it, or add " + bypass);
    }
    String login = Objects.requireNonNullElse(parts.group(1), "");
    return through(
        parts.group(2),
        Objects.requireNonNullElse(parts.group(3), "80"),
        URLDecoder.decode(
            login.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), UTF_8),
        name,
        bypass);
  }

  private static Route through(String host, String port, String login, String origin, String bypass)
      throws IOException {
    if (!port.matches("\\d{1,5}") || Integer.parseInt(port) > LAST_PORT) {
      throw new IOException("The proxy of " + origin + " has an invalid port");
    }
    return new Route(
        new Proxy(
            Proxy.Type.HTTP, InetSocketAddress.createUnresolved(host, Integer.parseInt(port))),
        login,
        ". The request used the proxy %s:%s of %s; to bypass it, add %s"
            .formatted(host, port, origin, bypass));
  }

  private String property(String name, String byDefault) {
    return Objects.requireNonNullElse(properties.apply(name), byDefault).strip();
  }

  private String valueOf(String variable) {
    return Objects.requireNonNullElse(variables.apply(variable), "").strip();
  }

  /** The name in lower case wins, as in curl. */
  private String spelling(String variable) {
    return valueOf(variable).isEmpty() ? variable.toUpperCase(Locale.ROOT) : variable;
  }

  private static String bare(String host) {
    return host.toLowerCase(Locale.ROOT).replaceAll("^\\.|[\\[\\]]|\\.$", "");
  }

  private static boolean isLocal(String host) {
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
    return address == null
        ? covers("localhost", host)
        : address.isLoopbackAddress()
            || address.isLinkLocalAddress()
            || address.isAnyLocalAddress();
  }

  /** As in Go, an entry with a port applies to that port. */
  private static String withoutPort(String list, URI target) throws IOException {
    int port = target.getPort() < 0 ? target.toURL().getDefaultPort() : target.getPort();
    return list.replaceAll("(^|[,\\s])([^:,\\s]+|\\[[^]]*]):" + port + "\\b", "$1$2");
  }

  private static boolean isListed(String host, @Nullable String list) {
    return list != null
        && Stream.of(list.split("[,|\\s]+")).anyMatch(entry -> covers(bare(entry), host));
  }

  /** An entry is a domain with its subdomains, a pattern with asterisks, an address or a subnet. */
  private static boolean covers(String entry, String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    if (address == null || entry.contains("*")) {
      String subdomains = entry.contains("*") ? "" : "(.*\\.)?";
      return host.matches(subdomains + Pattern.quote(entry).replace("*", "\\E.*\\Q"));
    }
    String[] subnet = entry.split("/(?=\\d{1,3}$)", 2);
    byte[] base = NetUtil.createByteArrayFromIpAddressString(subnet[0]);
    int hostBits =
        subnet.length == 1 ? 0 : address.length * Byte.SIZE - Integer.parseInt(subnet[1]);
    return base != null
        && base.length == address.length
        && new BigInteger(1, base).xor(new BigInteger(1, address)).bitLength() <= hostBits;
  }
}
