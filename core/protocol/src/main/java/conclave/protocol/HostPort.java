package conclave.protocol;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A host name or address, and a port. An IPv6 address has no brackets here. */
public record HostPort(String host, int port) {

  /** {@code host:port}, with brackets around an IPv6 address. */
  @Override
  public String toString() {
    return bracketed(host) + ":" + port;
  }

  /** Returns the form that is equal for all spellings of a name or an IPv6 address. */
  public HostPort canonical() {
    return new HostPort(unbracketed(AddressText.printed(host)).toLowerCase(Locale.ROOT), port);
  }

  /** Returns the host as a URL has it: an IPv6 address is in brackets. */
  public static String bracketed(String host) {
    return host.indexOf(':') >= 0 ? "[" + unbracketed(host) + "]" : host;
  }

  /** Returns the host without the brackets of an IPv6 address. */
  public static String unbracketed(String host) {
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  /** Parses {@code host:port} or {@code [address]:port}. */
  static HostPort parse(String text) {
    String[] parts = AddressText.split(text);
    if (parts.length != 2) {
      throw new MalformedRecordException("not HOST:PORT: " + text);
    }
    return new HostPort(parts[0], AddressText.port(parts[1]));
  }

  /**
   * Parses a name or an address, with or without a port. An IPv6 address needs brackets before a
   * port. Names may have underscores, and letters of any alphabet.
   *
   * @return null if the text has another form
   */
  public static @Nullable HostPort parse(String text, int defaultPort) {
    int bracket = text.lastIndexOf(']');
    int colon = text.lastIndexOf(':');
    boolean hasPort = colon > bracket && (bracket >= 0 || text.indexOf(':') == colon);
    String host = unbracketed(hasPort ? text.substring(0, colon) : text);
    if (!host.matches("[\\p{L}\\p{Nd}._-]+") && !AddressText.isIpv6(host)) {
      return null;
    }
    try {
      return new HostPort(
          host, hasPort ? AddressText.port(text.substring(colon + 1)) : defaultPort);
    } catch (MalformedRecordException notAPort) {
      return null;
    }
  }

  /**
   * Does the same for the authority of a URL. {@code java.net.URI} itself finds neither host nor
   * port if the name has an underscore.
   */
  public static @Nullable HostPort ofAuthority(@Nullable String authority, int defaultPort) {
    return authority == null ? null : parse(authority.replaceAll("^.*@|:$", ""), defaultPort);
  }
}
