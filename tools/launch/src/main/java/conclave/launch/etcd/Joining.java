package conclave.launch.etcd;

import conclave.admin.connection.Queries;
import conclave.launch.LaunchException;
import conclave.protocol.HostPort;
import conclave.protocol.PeerScheme;
import conclave.server.ExitCode;
import conclave.server.admin.DaemonThreads;
import conclave.server.auth.SaslSetupException;
import conclave.server.auth.TlsException;
import conclave.server.config.EtcdUrl;
import conclave.server.config.ServerConfig.QuorumSecurity;
import conclave.server.quorum.PeerListQuery;
import conclave.server.quorum.QuorumDialer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Finds the place of a server without data, by asking the members that already run. */
final class Joining {
  private record Found(Place place, boolean isFromData, boolean isUpToDate) {}

  private final InitialCluster cluster;
  private final boolean isExisting;
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final Queue<String> refusals = new ConcurrentLinkedQueue<>();

  /**
   * @param isExisting whether the ensemble must be running
   */
  Joining(InitialCluster cluster, boolean isExisting) {
    this.cluster = cluster;
    this.isExisting = isExisting;
  }

  /** Blocks until a member with a leader knows this server, or all have answered or failed. */
  Place find(QuorumSecurity security) throws LaunchException {
    List<EtcdUrl> others = cluster.others();
    Optional<Place> found = others.isEmpty() ? Optional.empty() : ask(others, security);
    if (found.isPresent()) {
      return found.get();
    }
    if (!refusals.isEmpty()) {
      throw new LaunchException(ExitCode.BAD_INVOCATION, refusals.element());
    }
    if (isExisting) {
      throw new LaunchException(
          ExitCode.UNEXPECTED,
          "--initial-cluster-state is existing, but no other member of --initial-cluster answers"
              + (failures.isEmpty() ? "." : ":\n  " + String.join("\n  ", failures)));
    }
    return cluster.newPlace();
  }

  private Optional<Place> ask(List<EtcdUrl> others, QuorumSecurity security)
      throws LaunchException {
    try (QuorumDialer dialer =
        new QuorumDialer(security, DaemonThreads.named("conclave-joining"))) {
      // A member without a leader may list outdated members, and one without data only its flags.
      Queue<Found> all = new ConcurrentLinkedQueue<>();
      return Queries.first(
              others, peer -> ask(dialer, peer).filter(all::add).filter(Found::isUpToDate))
          .or(() -> all.stream().filter(Found::isFromData).findFirst())
          .or(() -> Optional.ofNullable(all.peek()))
          .map(Found::place);
    } catch (TlsException | SaslSetupException e) {
      throw new LaunchException(
          ExitCode.BAD_INVOCATION, "TLS for members can't be set up: " + e.getMessage() + ".", e);
    }
  }

  /** The flags may have a member's former scheme, or it hasn't restarted with its new one yet. */
  private static PeerListQuery.Answer query(QuorumDialer dialer, EtcdUrl url) throws IOException {
    try {
      return PeerListQuery.ask(dialer, url.address(), PeerScheme.of(url.tls()));
    } catch (IOException e) {
      boolean isAbsent =
          e instanceof SocketTimeoutException || e.getCause() instanceof ConnectException;
      if (isAbsent || url.tls() || !dialer.schemes().contains(PeerScheme.HTTPS)) {
        throw e;
      }
      return PeerListQuery.ask(dialer, url.address(), PeerScheme.HTTPS);
    }
  }

  private Optional<Found> ask(QuorumDialer dialer, EtcdUrl url) {
    HostPort peer = url.address();
    PeerListQuery.Answer answer;
    try {
      answer = query(dialer, url);
    } catch (IOException e) {
      failures.add(peer + ": " + e.getMessage());
      return Optional.empty();
    }
    if (!isExisting && !answer.clusterToken().equals(cluster.token())) {
      refusals.add(
          "%s belongs to an ensemble with another --initial-cluster-token. Stop that ensemble, or join it with --initial-cluster-state=existing."
              .formatted(peer));
      return Optional.empty();
    }
    Optional<Long> id = cluster.idIn(answer.members());
    if (id.isEmpty()) {
      refusals.add(
          "The ensemble of %s has no member at %s. Run \"etcdctl member add NAME --peer-urls=%2$s\" first."
              .formatted(peer, EtcdUrl.joined(cluster.own())));
    }
    return id.map(own -> Place.in(answer.members(), own, answer.clusterToken()))
        .map(place -> new Found(place, answer.hasData(), answer.hasLeader()));
  }
}
