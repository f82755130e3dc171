package conclave.server.config;

import conclave.protocol.HostPort;
import conclave.server.config.ServerConfig.Listener;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A URL as etcd's settings have them: a scheme, a host and a port. */
public record EtcdUrl(boolean tls, String host, int port) {
  public static final String FORM = "http://HOST:PORT or https://HOST:PORT";

  private static final Pattern URL =
      Pattern.compile("(?i)(https?)://(?:([\\w.-]*)|\\[([\\w:.%]+)\\]):(\\d{1,5})");

  /** Returns null if the text has another form. A missing host stands for all addresses. */
  public static @Nullable EtcdUrl parse(String text) {
    Matcher parts = URL.matcher(text.strip());
    if (!parts.matches() || Integer.parseInt(parts.group(4)) > 65_535) {
      return null;
    }
    String host = parts.group(2) == null ? parts.group(3) : parts.group(2);
    return new EtcdUrl(
        parts.group(1).toLowerCase(Locale.ROOT).equals("https"),
        host.isEmpty() ? "0.0.0.0" : host,
        Integer.parseInt(parts.group(4)));
  }

  /** Returns the URLs with commas between them. */
  public static String joined(List<EtcdUrl> urls) {
    return urls.stream().map(EtcdUrl::toString).collect(Collectors.joining(","));
  }

  /** Returns the text with an IPv6 address in the short form of RFC 5952. Other texts stay. */
  public static String shortened(String text) {
    EtcdUrl url = text.contains("[") ? parse(text) : null;
    InetAddress address =
        url == null
            ? null
            : NetUtil.createInetAddressFromIpAddressString(url.host.replaceFirst("%.*", ""));
    if (url == null || address == null) {
      return text;
    }
    String zone = url.host.replaceFirst("[^%]*", "");
    return new EtcdUrl(url.tls, NetUtil.toAddressString(address) + zone, url.port).toString();
  }

  public HostPort address() {
    return new HostPort(host, port);
  }

  EtcdListener listener() {
    return new EtcdListener(new Listener(host, port), tls);
  }

  @Override
  public String toString() {
    return (tls ? "https://" : "http://") + address();
  }
}
