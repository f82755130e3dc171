package conclave.launch.secure;

import conclave.admin.EnsembleReport;
import conclave.admin.connection.Queries;
import conclave.admin.connection.Target;
import conclave.admin.member.QueriedServer;
import conclave.admin.member.StateQuery;
import conclave.admin.security.StoredWithdrawals;
import conclave.consensus.Quorum;
import conclave.protocol.HostPort;
import conclave.protocol.MembershipText;
import conclave.protocol.security.Withdrawals;
import conclave.server.auth.CertificateMarks;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** What a list of withdrawals means for the running members. Methods block. */
final class MemberEnforcement {
  private static final long APPLIED_WITHIN_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long PAUSE_MS = 50;

  private final Target target;
  private final EnsembleReport ensemble;

  /** The members that serve now, and whose certificates the list doesn't refuse. */
  private final List<QueriedServer> remaining;

  MemberEnforcement(Target target, Withdrawals list) {
    this.target = target;
    this.ensemble = EnsembleReport.ask(target, target.options().connectTimeoutMs());
    this.remaining =
        Queries.askAll(
                ensemble.servers().stream().filter(QueriedServer::isServing).toList(),
                member ->
                    target
                        .certificateOf(member.at(), target.options().connectTimeoutMs())
                        .filter(certificate -> !CertificateMarks.isWithdrawn(certificate, list))
                        .map(valid -> member))
            .stream()
            .flatMap(Optional::stream)
            .toList();
  }

  /** Whether the members that remain are a quorum. */
  boolean leavesQuorum() {
    MembershipText config = ensemble.probe().config();
    Set<Long> ids =
        remaining.stream()
            .flatMap(each -> Optional.ofNullable(each.id()).stream())
            .collect(Collectors.toSet());
    return config != null && Quorum.of(config).isQuorum(ids::contains);
  }

  /** Returns the target with the members that remain, or with its own servers if none does. */
  Target remaining() {
    return remaining.isEmpty()
        ? target
        : target.at(
            remaining.stream().map(QueriedServer::address).collect(Collectors.joining(",")));
  }

  /** See {@link StoredWithdrawals#gap}. */
  Optional<String> gap() {
    return StoredWithdrawals.gap(ensemble);
  }

  /** Waits until the remaining members have applied a change. Returns the members that haven't. */
  List<String> awaitApplied(long zxid) throws InterruptedException {
    StateQuery query = new StateQuery(target, target.options().connectTimeoutMs());
    List<HostPort> behind = remaining.stream().map(QueriedServer::at).toList();
    for (long beganNanos = System.nanoTime(); ; Thread.sleep(PAUSE_MS)) {
      behind =
          Queries.askAll(behind, query::askLoad).stream()
              .filter(each -> each.zxid() < zxid)
              .map(QueriedServer::at)
              .toList();
      if (behind.isEmpty() || System.nanoTime() - beganNanos > APPLIED_WITHIN_NANOS) {
        List<HostPort> late = behind;
        return ensemble.servers().stream()
            .filter(each -> !each.isServing() || late.contains(each.at()))
            .map(QueriedServer::address)
            .toList();
      }
    }
  }
}
