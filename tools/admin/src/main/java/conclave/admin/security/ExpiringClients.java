package conclave.admin.security;

import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.Queries;
import conclave.admin.member.QueriedServer;
import conclave.admin.member.StateQuery;
import conclave.protocol.status.Figure;
import conclave.report.PortFinding;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Finds the certificates of clients that expire soon. Members name them only to administrators. */
final class ExpiringClients {
  private static final Duration MIN_LIFE = Duration.ofDays(30);
  private static final String CURE =
      "renew it, as with \"conclave cert renew\", and reconnect the client. See docs/operate/certificates.md#renew";

  private ExpiringClients() {}

  /** Blocks. */
  static List<SecurityFinding> ask(StateQuery query, List<QueriedServer> servers, Instant now) {
    return Queries.askAll(servers, server -> ask(query, server, now)).stream()
        .flatMap(List::stream)
        .toList();
  }

  private static List<SecurityFinding> ask(StateQuery query, QueriedServer server, Instant now) {
    Instant limit = now.plus(MIN_LIFE);
    long firstSeconds = server.figure(Figure.DUE_CLIENT_CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS);
    boolean isSoon = firstSeconds > 0 && firstSeconds < limit.getEpochSecond();
    if (!isSoon && server.hasMetrics()) {
      return List.of();
    }
    HttpEndpoint lists = query.lists(server);
    try {
      if (lists != null) {
        return query.certificates(lists).certificates().stream()
            .filter(each -> each.dueExpiryMs() > 0 && each.dueExpiryMs() < limit.toEpochMilli())
            .map(each ->
                finding(
                    server,
                    "the client certificate " + each.subject(),
                    Instant.ofEpochMilli(each.dueExpiryMs()),
                    now,
                    CURE))
            .distinct()
            .toList();
      }
    } catch (IOException refused) {
      // The metric still shows the date.
    }
    return isSoon
        ? List.of(
            finding(
                server,
                "a client's certificate",
                Instant.ofEpochSecond(firstSeconds),
                now,
                "ask as an administrator, who gets its name from the AdminServer; " + CURE))
        : List.of();
  }

  private static SecurityFinding finding(
      QueriedServer server, String what, Instant expiry, Instant now, String cure) {
    return SecurityFinding.general(
        PortFinding.Level.WARNING,
        server.address(),
        what + (expiry.isAfter(now) ? " expires on " : " has expired on ") + expiry,
        cure);
  }
}
