package conclave.admin.connection;

import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.ConnectString;
import conclave.client.SaslOptions;
import conclave.client.TlsOptions;
import conclave.protocol.EnsembleMember;
import conclave.protocol.HostPort;
import conclave.protocol.status.MemberState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * An ensemble as a tool reaches it. All connections of the tools are opened here.
 *
 * @param servers a connection string. A URL in it becomes its host and port, and names a port for
 *     etcd; {@code https} turns on TLS
 * @param options TLS, SASL, credentials and timeouts
 * @param etcd ports for etcd's clients that the user has named
 */
public record Target(String servers, ClientOptions options, List<URI> etcd) {
  public Target {
    List<String> entries = List.of(servers.split(",", -1));
    List<URI> urls = entries.stream().map(Target::etcdUrl).filter(Objects::nonNull).toList();
    servers = entries.stream().map(Target::withoutScheme).collect(Collectors.joining(","));
    etcd = etcd.isEmpty() ? urls : etcd;
    if (options.tls() == null && urls.stream().anyMatch(url -> url.getScheme().equals("https"))) {
      options = options.withTls(defaultTls());
    }
  }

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

  /** Returns the target with other ports for etcd, unless the list is empty. */
  public Target withEtcd(List<URI> ports) {
    return ports.isEmpty() ? this : new Target(servers, options, List.copyOf(ports));
  }

  /**
   * Opens a session.
   *
   * @throws IllegalArgumentException if the connection string is malformed
   */
  public CompletableFuture<ConclaveClient> connect() {
    return ConclaveClient.connect(servers, options);
  }

  private static String withoutScheme(String entry) {
    URI url = etcdUrl(entry);
    return url == null ? entry : HttpEndpoint.address(url).toString();
  }

  /** Returns null unless the text is a URL of HTTP or HTTPS without a path. */
  static @Nullable URI etcdUrl(String text) {
    URI url = HttpEndpoint.parse(text.strip());
    return url == null || url.getPath().length() > 1 ? null : url;
  }

  private static TlsOptions defaultTls() {
    try {
      return TlsOptions.of(SSLContext.getDefault());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalArgumentException("TLS can't be set up: " + e.getMessage(), e);
    }
  }

  /** Returns the URL of a server's port, with TLS if the target has it. */
  public URI url(HostPort port) {
    return URI.create((options.tls() == null ? "http://" : "https://") + port);
  }

  public HttpEndpoint endpoint(URI url) {
    return new HttpEndpoint(url, options.tls());
  }

  /** Whether the target may have a password, a ticket or, with any TLS, a certificate. */
  public boolean hasCredentials() {
    return options.tls() != null || options.sasl() != null || !options.credentials().isEmpty();
  }

  /** Returns the target for sessions that must not have the user's rights. TLS and SASL stay. */
  public Target withoutCredentials() {
    ClientOptions plain =
        ClientOptions.defaults()
            .withSessionTimeoutMs(options.sessionTimeoutMs())
            .withConnectTimeoutMs(options.connectTimeoutMs())
            .withFirstConnectWithinMs(options.firstConnectWithinMs())
            .withRequestTimeoutMs(options.requestTimeoutMs())
            .withAcceptReadOnly(options.acceptReadOnly())
            .withRenewSession(options.renewSession())
            .withMaxReplyBytes(options.maxReplyBytes());
    TlsOptions tls = options.tls();
    plain = tls == null ? plain : plain.withTls(tls);
    SaslOptions sasl = options.sasl();
    return new Target(servers, sasl == null ? plain : plain.withSasl(sasl), etcd);
  }

  /**
   * Returns the client ports in the connection string; none for {@code srv:NAME}.
   *
   * @throws IllegalArgumentException if the connection string is malformed
   */
  public List<HostPort> listed() {
    return ConnectString.parse(servers).servers().stream()
        .map(at -> new HostPort(at.getHostString(), at.getPort()))
        .toList();
  }

  /**
   * Returns where a member's client port may be. Its line names only the port without TLS, or none.
   * Then it probably has the port of a listed server.
   */
  public List<HostPort> clientPortsOf(EnsembleMember member) {
    HostPort client = member.client();
    String host =
        client == null || Hosts.isWildcard(client.host())
            ? member.addresses().get(0).host()
            : client.host();
    return client != null && (options.tls() == null || member.hasOnePeerPort())
        ? List.of(new HostPort(host, client.port()))
        : listed().stream().map(at -> new HostPort(host, at.port())).distinct().toList();
  }

  /** Sends a four-letter word; the answer is empty if the server closes the connection. Blocks. */
  public String ask(HostPort server, String word, int timeoutMs) throws IOException {
    return FourLetterWord.ask(server.host(), server.port(), options.tls(), word, timeoutMs);
  }

  /** Returns the certificate that a server presents; empty without TLS or an answer. Blocks. */
  public Optional<X509Certificate> certificateOf(HostPort server, int timeoutMs) {
    TlsOptions tls = options.tls();
    try {
      return tls == null
          ? Optional.empty()
          : Optional.of(FourLetterWord.certificateOf(server, tls, timeoutMs));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Whether a port accepts connections. Blocks. */
  public static boolean isOpen(HostPort port, int timeoutMs) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(port.host(), port.port()), timeoutMs);
      return true;
    } catch (IOException unreachable) {
      return false;
    }
  }

  /** Returns the same port, for requests that carry the digest passwords. */
  public HttpEndpoint withLogin(HttpEndpoint port) {
    return port.with(login(port.url()));
  }

  /** Returns the headers with the digest passwords, unless these would leave TLS. */
  private List<String> login(URI url) {
    boolean isDowngrade = options.tls() != null && !url.getScheme().equals("https");
    return options.credentials().stream()
        .filter(each -> each.scheme().equals("digest") && !isDowngrade)
        .map(each -> "digest " + new String(each.secret(), StandardCharsets.UTF_8))
        .toList();
  }

  /**
   * Returns the members' ports for etcd's clients, beginning with one that has answered. The
   * servers may be client ports, ports for etcd, or URLs of those. Blocks.
   *
   * @throws IllegalArgumentException if an address is malformed, or the servers have no such port
   */
  public List<HttpEndpoint> etcdPorts() {
    return new EtcdPorts(this).find();
  }

  /** Returns the commands at a member's port for etcd, which it has if it is started as etcd. */
  public Optional<HttpEndpoint> etcdCommandsOf(HostPort member) {
    return new EtcdPorts(this)
        .of(member)
        .map(port -> withLogin(endpoint(port.url().resolve(MemberState.COMMANDS_PATH))));
  }
}
