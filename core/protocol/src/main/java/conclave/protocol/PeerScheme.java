package conclave.protocol;

/**
 * The scheme before an address of a {@code server.N} line. Only members that are started as etcd
 * state one, and only while they differ in their use of TLS.
 */
public enum PeerScheme {
  /** The address has TLS if the reader's own port has. */
  UNSTATED(""),
  HTTP("http://"),
  HTTPS("https://");

  private final String prefix;

  PeerScheme(String prefix) {
    this.prefix = prefix;
  }

  /** Returns {@link #HTTPS} or {@link #HTTP}. */
  public static PeerScheme of(boolean hasTls) {
    return hasTls ? HTTPS : HTTP;
  }

  /** Returns the scheme with which an address begins. */
  public static PeerScheme in(String address) {
    return address.startsWith(HTTPS.prefix)
        ? HTTPS
        : address.startsWith(HTTP.prefix) ? HTTP : UNSTATED;
  }

  /** The text before the host. */
  public String prefix() {
    return prefix;
  }

  /** Returns this scheme, unless it is {@link #UNSTATED}. */
  public PeerScheme orElse(PeerScheme implied) {
    return this == UNSTATED ? implied : this;
  }
}
