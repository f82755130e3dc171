package conclave.backup.capture;

import conclave.admin.connection.NamedEnsemble;
import conclave.backup.repository.Failures;
import conclave.backup.repository.RefusedBackupException;
import conclave.protocol.HostPort;
import conclave.protocol.LearnerInfo;
import conclave.protocol.PeerScheme;
import conclave.server.auth.SaslSetupException;
import conclave.server.auth.TlsException;
import conclave.server.config.ServerConfig;
import conclave.server.quorum.QuorumDialer;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An ensemble of Conclave or ZooKeeper, read through its leader's quorum port. */
public final class EnsembleSource implements Source {
  private static final long POLL_MS = 20;

  /** A member that is looking for a leader keeps the connection without an answer. */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);

  /** A leader sends one snapshot at a time, and serves members first. */
  private static final Duration SYNC_LIMIT = Duration.ofMinutes(1);

  /** A leader sends a heartbeat twice in a tick. */
  private static final Duration SILENCE_LIMIT = Duration.ofSeconds(10);

  private static final Duration PROOF_PATIENCE = Duration.ofSeconds(30);
  private static final Duration DISCOVERY_PAUSE = Duration.ofSeconds(10);

  /** Finds the members. */
  public interface Discovery {
    /** Returns the addresses of the voters' quorum ports. */
    List<HostPort> quorumAddresses() throws IOException;
  }

  private final Discovery discovery;
  private final Supplier<NamedEnsemble> named;
  private final QuorumDialer dialer;
  private final AtomicLong refusedEpoch = new AtomicLong(-1);

  /** ZooKeeper keeps metrics for each id that it has seen, so all connections use one. */
  private final long serverId =
      LearnerInfo.HIGHEST_BACKUP_ID - ThreadLocalRandom.current().nextLong(999_000);

  /** The most likely leader comes first. Guarded by this, like the next two fields. */
  private final List<HostPort> addresses = new ArrayList<>();

  private boolean isLeaderless;
  private long leaderlessSinceNanos;

  /** The id that the named servers have last reported. */
  private volatile @Nullable String namedId;

  /** Since when the named servers have failed to take part in a proof; null if they haven't. */
  private volatile @Nullable Long unprovenSinceNanos;

  /**
   * @param named asks the servers that the user has named
   */
  public EnsembleSource(
      Discovery discovery, Supplier<NamedEnsemble> named, ServerConfig.QuorumSecurity security)
      throws TlsException, SaslSetupException {
    this.discovery = discovery;
    this.named = named;
    this.dialer = new QuorumDialer(security, new DefaultThreadFactory("conclave-backup-io", true));
  }

  @Override
  public End read(long afterZxid, Receiver receiver) throws IOException {
    List<String> failures = new ArrayList<>();
    for (Attempt attempt : attempts()) {
      HostPort address = attempt.address();
      ObserverProtocol protocol = null;
      try (QuorumDialer.Link link = dialer.dial(address, attempt.scheme())) {
        protocol =
            new ObserverProtocol(
                serverId, refusedEpoch, afterZxid, receiver, link::send, () -> beginProof(address));
        return observe(link, protocol, receiver);
      } catch (RefusedBackupException e) {
        forgetAddresses();
        throw e;
      } catch (IOException e) {
        String failure = address + ": " + Failures.reason(e);
        moveToEnd(address);
        if (protocol != null && protocol.isAccepted()) {
          throw new IOException("Leader " + failure, e);
        }
        failures.add(failure);
      } finally {
        if (protocol != null && protocol.isAccepted()) {
          leaderless(false);
        }
      }
    }
    leaderless(true);
    throw new IOException(
        "No leader accepts the backup ("
            + String.join("; ", failures)
            + "). The ensemble needs a quorum. If its members use TLS or SASL between them, check --config"
            + " (docs/operate/certificates.md#backups). Otherwise this host must be a member's, or be in"
            + " their quorum.allowedHosts. The leader logs why it refuses");
  }

  /**
   * Each connection needs a proof, because names can change. If the named servers stay down, the
   * backup continues by their last id.
   */
  private LeaderProof beginProof(HostPort leader) throws IOException {
    NamedEnsemble ensemble = named.get();
    try {
      if (ensemble.serving() == null && (ensemble.id() != null || namedId != null)) {
        throw new IOException("no named server serves");
      }
      LeaderProof proof = new LeaderProof(ensemble, leader);
      namedId = ensemble.id();
      unprovenSinceNanos = null;
      return proof;
    } catch (IOException e) {
      long sinceNanos = Objects.requireNonNullElse(unprovenSinceNanos, System.nanoTime());
      unprovenSinceNanos = sinceNanos;
      if (System.nanoTime() - sinceNanos < PROOF_PATIENCE.toNanos()) {
        throw new IOException(
            "it can't be compared with " + ensemble.target().servers() + ": " + e.getMessage(), e);
      }
      return new LeaderProof(NamedEnsemble.withId(ensemble.target(), namedId), leader);
    }
  }

  private record Attempt(HostPort address, PeerScheme scheme) {}

  private List<Attempt> attempts() throws IOException {
    List<HostPort> candidates = candidates();
    return dialer.schemes().stream()
        .flatMap(scheme -> candidates.stream().map(address -> new Attempt(address, scheme)))
        .toList();
  }

  /** Asks for the members again if the known ones have had no leader for a while. */
  private synchronized List<HostPort> candidates() throws IOException {
    if (addresses.isEmpty()
        || (isLeaderless && System.nanoTime() - leaderlessSinceNanos > DISCOVERY_PAUSE.toNanos())) {
      isLeaderless = false;
      List<HostPort> found = discovery.quorumAddresses();
      addresses.clear();
      addresses.addAll(found);
      namedId = named.get().id();
    }
    return List.copyOf(addresses);
  }

  private synchronized void forgetAddresses() {
    addresses.clear();
  }

  private synchronized void leaderless(boolean now) {
    if (!isLeaderless) {
      leaderlessSinceNanos = System.nanoTime();
    }
    isLeaderless = now;
  }

  private synchronized void moveToEnd(HostPort address) {
    if (addresses.remove(address)) {
      addresses.add(address);
    }
  }

  private static End observe(QuorumDialer.Link link, ObserverProtocol protocol, Receiver receiver)
      throws IOException {
    // Polls are counted, so that a pause of this process isn't taken for the leader's silence.
    long silentMs = 0;
    while (protocol.end() == null && receiver.tick()) {
      long nowMs = System.currentTimeMillis();
      byte[] bytes = link.read(POLL_MS);
      if (bytes.length > 0) {
        silentMs = 0;
        protocol.received(bytes);
        continue;
      }
      protocol.quietAt(nowMs);
      silentMs += POLL_MS;
      Duration limit =
          protocol.isUpToDate() ? SILENCE_LIMIT : protocol.isAccepted() ? SYNC_LIMIT : ANSWER_LIMIT;
      if (silentMs > limit.toMillis()) {
        throw new IOException("no answer for " + limit.toSeconds() + " s");
      }
    }
    return Objects.requireNonNullElse(protocol.end(), End.DONE);
  }

  @Override
  public void close() {
    dialer.close();
  }
}
