package conclave.server.auth;

import conclave.server.admin.ClientCertificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The certificates with which clients are connected, or were within the last hour. Beyond a limit,
 * it keeps those that expire first. Thread-safe.
 */
final class PresentedCertificates {
  static final int MAX_CERTIFICATES = 1024;
  static final Duration RETENTION = Duration.ofHours(1);
  private static final int MAX_SUBJECT_CHARS = 256;

  private static final class Use {
    private Validity validity = Validity.NONE;
    private Instant presented = Instant.EPOCH;
    private int connections;
    private Instant closed = Instant.EPOCH;

    /** Only a handshake shows that a client still has no newer short-lived certificate. */
    Optional<Instant> dueExpiry(Instant now) {
      return validity.firstExpiry(period ->
          !period.isShort()
              ? period.isDueAt(now)
              : period.isDueAt(presented) && now.isBefore(period.notAfter().plus(RETENTION)));
    }
  }

  private final InstantSource clock;
  private final NavigableMap<ClientCertificate, Use> uses =
      new TreeMap<>(
          Comparator.comparing(ClientCertificate::expiry)
              .thenComparing(ClientCertificate::subject));

  PresentedCertificates(InstantSource clock) {
    this.clock = clock;
  }

  /** Records a connection, and returns what to call when it closes. */
  synchronized Runnable connected(String subject, Validity validity) {
    String name = subject.substring(0, Math.min(subject.length(), MAX_SUBJECT_CHARS));
    Use use =
        uses.computeIfAbsent(new ClientCertificate(name, validity.expiry()), any -> new Use());
    use.validity = validity;
    use.presented = clock.instant();
    use.connections++;
    if (uses.size() > MAX_CERTIFICATES) {
      forgetUnused();
    }
    if (uses.size() > MAX_CERTIFICATES) {
      uses.pollLastEntry();
    }
    return () -> disconnected(use);
  }

  private synchronized void disconnected(Use use) {
    use.connections--;
    use.closed = clock.instant();
  }

  /** Returns the certificates in the order of their expiry. */
  synchronized List<ClientCertificate> all() {
    forgetUnused();
    return uses.entrySet().stream()
        .map(each ->
            new ClientCertificate(
                each.getKey().subject(),
                each.getKey().expiry(),
                each.getValue().connections > 0,
                each.getValue().dueExpiry(clock.instant())))
        .toList();
  }

  /** A certificate without connections is also forgotten once its renewal has connected. */
  private void forgetUnused() {
    Instant oldest = clock.instant().minus(RETENTION);
    Set<String> subjects = new HashSet<>();
    var latestFirst = uses.descendingMap().entrySet().iterator();
    while (latestFirst.hasNext()) {
      Map.Entry<ClientCertificate, Use> entry = latestFirst.next();
      Use use = entry.getValue();
      boolean isRenewed = !subjects.add(entry.getKey().subject());
      if (use.connections == 0 && (isRenewed || use.closed.isBefore(oldest))) {
        latestFirst.remove();
      }
    }
  }
}
