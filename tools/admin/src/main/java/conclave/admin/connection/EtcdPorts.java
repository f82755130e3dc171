package conclave.admin.connection;

import static conclave.protocol.status.MemberStateText.termIn;
import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.connection.NamedEnsemble.Match;
import conclave.client.ConnectString;
import conclave.client.TlsOptions;
import conclave.protocol.HostPort;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.status.MemberState;
import conclave.protocol.status.MemberStateText;
import conclave.report.json.Json;
import conclave.report.json.SnakeCase;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members' ports for etcd's clients, from client ports or from such ports.
 *
 * <p>Behind a tunnel or a container's port mapping, an address that a server names may lead to
 * another cluster. So every port that the user hasn't named must show the same cluster id first,
 * and pass the check of {@link NamedEnsemble}.
 */
public final class EtcdPorts {

  /** A client port answers the first four letters, and an HTTP port refuses the request at once. */
  private static final String WORD_OR_REQUEST = "ensm / HTTP/1.0\r\n\r\n";

  /** A port that answers, and what it knows about its cluster. */
  private record Contact(HttpEndpoint port, @Nullable String clusterId, List<URI> members) {}

  /**
   * A server that the user has named.
   *
   * @param report its first answer to {@code ensm}
   * @param query asks it again
   */
  private record Named(String report, Supplier<String> query) {}

  private final Target target;
  private final int timeoutMs;

  /** Why client ports that have answered lead to no port for etcd. */
  private final Queue<String> obstacles = new ConcurrentLinkedQueue<>();

  EtcdPorts(Target target) {
    this.target = target;
    this.timeoutMs = target.options().connectTimeoutMs();
  }

  /** See {@link Target#etcdPorts}. */
  List<HttpEndpoint> find() {
    List<String> entries =
        Stream.of(target.servers().split(","))
            .map(String::strip)
            .filter(e -> !e.isEmpty())
            .toList();
    List<HttpEndpoint> named =
        target.etcd().isEmpty()
            ? entries.stream().map(this::unconfirmed).toList()
            : target.etcd().stream().map(target::endpoint).toList();
    Optional<Contact> contact =
        target.etcd().isEmpty()
            ? Queries.first(entries, this::contactEntry)
            : Queries.first(named, port -> contact(port, timeoutMs))
                .or(() -> Queries.first(entries, this::contactEntry).filter(this::hasNamedHost));
    if (contact.isEmpty()) {
      if (target.etcd().isEmpty() && !obstacles.isEmpty()) {
        throw new IllegalArgumentException(obstacles.element());
      }
      // The caller's requests report why they fail.
      return named;
    }
    return ports(contact.get());
  }

  /** Returns the port of one member, if it has answered for that member's cluster. */
  Optional<HttpEndpoint> of(HostPort member) {
    return contactEntry(member.toString()).map(Contact::port);
  }

  /** An address may be a client port, which would log a request as bad input. */
  private HttpEndpoint unconfirmed(String entry) {
    return target
        .endpoint(urlOf(entry))
        .checkedBy(() -> requireHttp(target.ask(address(entry), WORD_OR_REQUEST, timeoutMs)));
  }

  private void requireHttp(String answer) throws IOException {
    if (answer.isEmpty()) {
      throw new IOException(
          "the server closed the connection; " + HttpEndpoint.whyClosed(target.options().tls()));
    }
    if (!answer.startsWith("HTTP/")) {
      throw new IOException("it is no port for etcd's clients");
    }
  }

  /** Returns where etcd's port may be. The server's name for itself may be unknown here. */
  static List<URI> candidates(HostPort reached, MemberState.Ports ports) {
    URI advertised = ports.etcdUrl() == null ? null : HttpEndpoint.parse(ports.etcdUrl());
    return advertised == null
        ? List.of()
        : Stream.of(HttpEndpoint.atHost(advertised, reached.host()), advertised)
            .distinct()
            .toList();
  }

  private List<HttpEndpoint> ports(Contact contact) {
    List<HttpEndpoint> ports = new ArrayList<>(List.of(contact.port()));
    target.etcd().forEach(url -> ports.add(target.endpoint(url)));
    // Later, the members are needed because this port is down.
    Named named = new Named(reportAt(contact.port().url()), () -> reportAt(contact.port().url()));
    for (URI url : contact.members()) {
      // A session that has begun with TLS must not continue without it.
      if (url.getScheme().equals(contact.port().url().getScheme())) {
        HttpEndpoint port = target.endpoint(url);
        ports.add(port.checkedBy(() -> requireCluster(port, contact.clusterId(), named)));
      }
    }
    return ports.stream().distinct().toList();
  }

  /** The named port may belong to a separate cluster of etcd, for which members can't stand in. */
  private boolean hasNamedHost(Contact contact) {
    return contact.members().stream()
        .map(member -> HttpEndpoint.address(member).host())
        .anyMatch(host ->
            target.etcd().stream()
                .anyMatch(url -> Hosts.isSame(HttpEndpoint.address(url).host(), host)));
  }

  private URI urlOf(String entry) {
    String scheme = target.options().tls() == null ? "http://" : "https://";
    URI url = Target.etcdUrl(entry.contains("://") ? entry : scheme + address(entry));
    if (url == null) {
      throw new IllegalArgumentException(
          "\"" + entry + "\" is not an address of etcd's port, such as zk1:2379");
    }
    return url;
  }

  /** Keys have no chroot. */
  private static HostPort address(String entry) {
    List<InetSocketAddress> parsed = ConnectString.parse(entry).servers();
    if (parsed.isEmpty()) {
      throw new IllegalArgumentException("List the servers; keys aren't found by srv: names");
    }
    return new HostPort(parsed.get(0).getHostString(), parsed.get(0).getPort());
  }

  private Optional<Contact> contactEntry(String entry) {
    HostPort address = address(entry);
    try {
      String answer = target.ask(address, WORD_OR_REQUEST, timeoutMs);
      if (MemberStateText.isReport(answer)) {
        return contactReported(address, answer);
      }
      requireHttp(answer);
    } catch (IOException unusable) {
      return Optional.empty();
    }
    return contact(target.endpoint(urlOf(entry)), timeoutMs);
  }

  /** The server has just answered, so it gets the time of a request: it may be cold or busy. */
  private Optional<Contact> contactReported(HostPort reached, String report) {
    MemberState.Ports ports = MemberStateText.decode(report).ports();
    if (ports == null) {
      obstacles.add(reached + ": " + QuorumFeatures.TOO_OLD);
      return Optional.empty();
    }
    int waitMs = (int) Math.min(Integer.MAX_VALUE, target.options().requestTimeoutMs());
    List<URI> candidates = candidates(reached, ports);
    String clusterId = Long.toUnsignedString(ports.etcdClusterId());
    Named named = new Named(report, () -> reportAt(reached, target.options().tls()));
    for (URI url : candidates) {
      Optional<Contact> contact =
          contact(target.endpoint(url), waitMs)
              .filter(found -> clusterId.equals(found.clusterId()));
      if (contact.isPresent()) {
        Optional<String> refusal = refusal(url, named, url.equals(candidates.get(0)));
        if (refusal.isEmpty()) {
          return contact;
        }
        obstacles.add(refusal.get());
      }
    }
    obstacles.add(reached + obstacle(candidates));
    return Optional.empty();
  }

  /** At the host that the user has named, the cluster id is enough if a side has no ensemble id. */
  private Optional<String> refusal(URI url, Named named, boolean isNamedHost) {
    NamedEnsemble ensemble =
        NamedEnsemble.withId(target, MemberStateText.decode(named.report()).ensembleId());
    String report = ensemble.id() == null ? "" : reportAt(url);
    String id = MemberStateText.decode(report).ensembleId();
    Match match = ensemble.byId(id);
    String term = termIn(report);
    String namedTerm = termIn(named.report());
    if (match == Match.SAME && term != null && namedTerm != null && !term.equals(namedTerm)) {
      Supplier<@Nullable String> present = () -> termIn(named.query().get());
      match = NamedEnsemble.byTerm(present.get(), present, () -> termIn(reportAt(url)));
    }
    return isNamedHost && match == Match.UNKNOWN
        ? Optional.empty()
        : ensemble.refusal(url, id, match);
  }

  private String reportAt(URI url) {
    Target port = target.at(url.getScheme() + "://" + url.getRawAuthority());
    TlsOptions tls = url.getScheme().equals("https") ? port.options().tls() : null;
    return reportAt(port.listed().get(0), tls);
  }

  /** Returns the answer to {@code ensm}, or "". The line's end makes etcd refuse at once. */
  private String reportAt(HostPort port, @Nullable TlsOptions tls) {
    try {
      return FourLetterWord.ask(port.host(), port.port(), tls, "ensm\r\n", timeoutMs);
    } catch (IOException unreachable) {
      return "";
    }
  }

  private static String obstacle(List<URI> candidates) {
    return candidates.isEmpty()
        ? " has no port for etcd's clients; set etcdClientPort"
        : " has its port for etcd at %s, which can't be reached from here; check its address and TLS"
            .formatted(candidates.get(candidates.size() - 1));
  }

  private void requireCluster(HttpEndpoint port, @Nullable String clusterId, Named named)
      throws IOException {
    if (clusterId == null || !clusterId.equals(listMembers(port, timeoutMs).clusterId())) {
      throw new IOException("it belongs to another cluster");
    }
    Optional<String> refusal = refusal(port.url(), named, false);
    if (refusal.isPresent()) {
      throw new IOException(refusal.get());
    }
  }

  private Optional<Contact> contact(HttpEndpoint port, int waitMs) {
    try {
      return Optional.of(listMembers(port, waitMs));
    } catch (IOException unreachable) {
      return Optional.empty();
    }
  }

  @SnakeCase
  private record MemberList(@Nullable Header header, List<Member> members) {
    record Header(@Nullable String clusterId) {}

    record Member(@conclave.report.json.Named("clientURLs") List<String> urls) {}
  }

  /** A server of etcd may refuse the list without a login. Its port is still usable. */
  private Contact listMembers(HttpEndpoint port, int waitMs) throws IOException {
    try (HttpEndpoint.Response response =
        port.post("/v3/cluster/member/list", Map.of(), "{}".getBytes(UTF_8), waitMs)) {
      MemberList answer = Json.read(response.bytes(), MemberList.class);
      return new Contact(
          port,
          answer.header() == null ? null : answer.header().clusterId(),
          answer.members().stream()
              .flatMap(member -> member.urls().stream())
              .flatMap(url -> Stream.ofNullable(HttpEndpoint.parse(url)))
              .toList());
    } catch (IllegalArgumentException notJson) {
      return new Contact(port, null, List.of());
    }
  }
}
