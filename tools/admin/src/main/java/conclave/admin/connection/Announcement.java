package conclave.admin.connection;

import conclave.protocol.HostPort;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The other ports that a server names in its answer to the four-letter word {@code ensm}.
 *
 * @param reached the client port that has answered
 */
record Announcement(HostPort reached, Map<String, String> lines) {
  private static final String NONE = "none";

  static Announcement parse(HostPort reached, String answer) {
    return new Announcement(reached, FourLetterWord.lines(answer));
  }

  /** Whether the answer came from a client port of Conclave 0.3.0 or later. */
  boolean isFromClientPort() {
    return lines.containsKey("Ensemble id");
  }

  /** Whether the server is recent enough to name its ports. */
  boolean namesPorts() {
    return lines.containsKey("Etcd URL");
  }

  /** Returns the URL of the AdminServer's commands; null if it can't be reached from here. */
  @Nullable URI adminServer() {
    URI bound = url("AdminServer");
    if (bound == null) {
      return null;
    }
    if (Hosts.isWildcard(bound.getHost()) || Hosts.isSame(bound.getHost(), reached.host())) {
      return atReachedHost(bound);
    }
    return Hosts.isLoopback(bound.getHost()) && !Hosts.isLoopback(reached.host()) ? null : bound;
  }

  /** Returns the URL of the commands that the reached port itself serves; null without any. */
  @Nullable URI ownCommands(boolean hasTls) {
    String path = lines.get("Commands");
    return path == null
        ? null
        : HttpEndpoint.parse((hasTls ? "https://" : "http://") + reached + path);
  }

  /** Returns where etcd's port may be. The server's name for itself may be unknown here. */
  List<URI> etcdCandidates() {
    URI advertised = url("Etcd URL");
    return advertised == null
        ? List.of()
        : Stream.of(atReachedHost(advertised), advertised).distinct().toList();
  }

  /** Whether the AdminServer's commands need an administrator. */
  boolean protectsCommands() {
    return Protections.of(lines).has("commands");
  }

  String etcdClusterId() {
    return lines.getOrDefault("Etcd cluster id", NONE);
  }

  private URI atReachedHost(URI url) {
    return URI.create(
        url.getScheme() + "://" + new HostPort(reached.host(), url.getPort()) + url.getRawPath());
  }

  private @Nullable URI url(String key) {
    return HttpEndpoint.parse(lines.getOrDefault(key, NONE));
  }
}
