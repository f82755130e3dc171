package conclave.bench.servers;

import java.net.InetSocketAddress;

/** The address of a port that needs TLS. A load connects to it as to any other address. */
@SuppressWarnings("serial")
public final class TlsAddress extends InetSocketAddress {
  private final Tls tls;

  TlsAddress(InetSocketAddress address, Tls tls) {
    super(address.getAddress(), address.getPort());
    this.tls = tls;
  }

  public Tls tls() {
    return tls;
  }
}
