package conclave.launch.secure;

import static conclave.launch.secure.ConfigTexts.CLIENTS_TRUST;
import static conclave.launch.secure.ConfigTexts.MEMBERS_TRUST;
import static conclave.launch.secure.ConfigTexts.MEMBER_KEY;

import conclave.admin.connection.TlsOffer;
import conclave.protocol.HostPort;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds out by handshakes whether a running member has loaded the files of a step. */
record MemberCheck(AuthorityStep step, Pair members, Pair clients, int timeoutMs) {

  /** An authority and its successor. */
  record Pair(Authority older, Authority newer) {}

  /** Returns why the member isn't ready for the next step. */
  Optional<String> obstacle(Site site) {
    Set<String> stale = new LinkedHashSet<>();
    HostPort port = site.clientAddress();
    try {
      collectStale(port, clients, CLIENTS_TRUST, stale);
      // Unlike the quorum port, the election port is open in every role.
      port = new HostPort(site.host(), site.ports().election());
      collectStale(port, members, MEMBERS_TRUST, stale);
    } catch (IOException e) {
      return Optional.of(
          "%s can't be checked at %s: %s.".formatted(site.name(), port, e.getMessage()));
    }
    return stale.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s hasn't loaded its new %s.".formatted(site.name(), String.join(" and ", stale)));
  }

  private void collectStale(HostPort port, Pair accepted, String trustFile, Set<String> stale)
      throws IOException {
    TlsOffer offer =
        TlsOffer.of(
            port, List.of(members.older.certificate(), members.newer.certificate()), timeoutMs);
    // Before the last step, peers and clients may still have certificates of the old authority.
    if (!offer.trusted().contains(accepted.newer.name())
        || offer.trusted().contains(accepted.older.name()) == (step == AuthorityStep.FINISH)) {
      stale.add(trustFile);
    }
    if (step.compareTo(AuthorityStep.MEMBERS) >= 0
        && !members.newer.isIssuerOf(offer.certificate())) {
      stale.add(MEMBER_KEY);
    }
  }
}
