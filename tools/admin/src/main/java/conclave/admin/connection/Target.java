package conclave.admin.connection;

import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.ConnectString;
import conclave.client.SaslOptions;
import conclave.client.TlsOptions;
import conclave.protocol.EnsembleMember;
import conclave.protocol.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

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

  /** Whether a listed server answers, and all that do have this setting {@code protect.*}. */
  public boolean protects(String setting, int timeoutMs) {
    List<Optional<Protections>> answers =
        Queries.askAll(
            listed(),
            server -> {
              try {
                String answer = ask(server, "ensm", timeoutMs);
                return Optional.of(Protections.of(FourLetterWord.lines(answer)));
              } catch (IOException down) {
                return Optional.empty();
              }
            });
    return answers.stream().anyMatch(Optional::isPresent)
        && answers.stream().flatMap(Optional::stream).allMatch(each -> each.has(setting));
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

  /**
   * Asks a client port for the URL of its AdminServer's commands. Blocks.
   *
   * @return empty if the server has none that can be reached, or is older than 0.4.0
   */
  public Optional<HttpEndpoint> adminServer(HostPort server, int timeoutMs) throws IOException {
    Announcement announced = Announcement.parse(server, ask(server, "ensm", timeoutMs));
    return Optional.ofNullable(announced.adminServer())
        .map(
            url ->
                new HttpEndpoint(
                    url, options.tls(), announced.protectsCommands() ? login(url) : List.of()));
  }

  /**
   * Asks a client port where the server has its lists of activity: at its AdminServer, or on this
   * port if it is started as etcd. Requests to the result carry the digest passwords. Blocks.
   *
   * @return empty if the server has no such port that can be reached, or is older than 0.4.0
   */
  public Optional<HttpEndpoint> activityPort(HostPort server, int timeoutMs) throws IOException {
    String answer = ask(server, "ensm", timeoutMs);
    // ZooKeeper closes the connection only for a word that it doesn't know.
    if (answer.isEmpty() && ask(server, "srvr", timeoutMs).isEmpty()) {
      throw new IOException(
          "it closes connections without an answer. If maxClientCnxns is reached, name its AdminServer with --admin-port; if it expects TLS, use --cacert or --profile");
    }
    Announcement announced = Announcement.parse(server, answer);
    return Optional.ofNullable(announced.ownCommands(options.tls() != null))
        .or(() -> Optional.ofNullable(announced.adminServer()))
        .map(url -> withLogin(endpoint(url)));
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
}
