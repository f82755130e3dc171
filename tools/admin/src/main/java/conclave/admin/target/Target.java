package conclave.admin.target;

import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * An ensemble as a tool reaches it. All connections of the tools are opened here.
 *
 * @param servers a connection string
 * @param options TLS, SASL, credentials and timeouts
 * @param etcd ports for etcd's clients that the user has named
 */
public record Target(String servers, ClientOptions options, List<URI> etcd) {
  public static Target of(String servers) {
    return of(servers, ClientOptions.defaults());
  }

  public static Target of(String servers, ClientOptions options) {
    return new Target(servers, options, List.of());
  }

  /** Returns other servers with the same options. */
  public Target at(String otherServers) {
    return of(otherServers, options);
  }

  /** Returns the same servers with changed options. */
  public Target with(UnaryOperator<ClientOptions> change) {
    return new Target(servers, change.apply(options), etcd);
  }

  public Target withEtcd(List<URI> ports) {
    return new Target(servers, options, List.copyOf(ports));
  }

  /**
   * Opens a session.
   *
   * @throws IllegalArgumentException if the connection string is malformed
   */
  public CompletableFuture<ConclaveClient> connect() {
    return ConclaveClient.connect(servers, options);
  }

  public HttpEndpoint endpoint(URI url) {
    return new HttpEndpoint(url, options.tls());
  }

  /**
   * Returns the members' ports for etcd's clients, in the order in which to try them. Blocks, since
   * it may ask the servers.
   *
   * @throws IllegalArgumentException if an address is malformed
   */
  public List<HttpEndpoint> etcdPorts() {
    String scheme = options.tls() == null ? "http://" : "https://";
    Stream<URI> urls =
        etcd.isEmpty()
            ? Stream.of(servers.split(",", -1))
                .map(host -> URI.create(host.contains("://") ? host : scheme + host))
            : etcd.stream();
    return urls.map(this::endpoint).toList();
  }
}
