package conclave.admin.security;

import conclave.admin.EnsembleReport;
import conclave.admin.connection.Queries;
import conclave.admin.connection.Target;
import conclave.admin.member.Failure;
import conclave.admin.member.QueriedServer;
import conclave.admin.member.StateQuery;
import conclave.client.ConclaveClient;
import conclave.protocol.MembershipText;
import conclave.protocol.security.Withdrawals;
import conclave.protocol.status.MemberState;
import conclave.report.PortFinding;
import conclave.report.PortFinding.Level;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ports of all members, and what is open to clients without credentials. */
public record SecurityReport(List<SecurityFinding> findings) {
  /** Asks each member, and reads the ACLs at the top. Blocks. */
  public static SecurityReport ask(Target target, int timeoutMs) {
    return ask(target, timeoutMs, (client, ensemble) -> List.of());
  }

  /**
   * @param more makes further findings in the session that has read the ACLs
   */
  public static SecurityReport ask(
      Target target,
      int timeoutMs,
      BiFunction<ConclaveClient, EnsembleReport, List<SecurityFinding>> more) {
    EnsembleReport ensemble = EnsembleReport.ask(target, timeoutMs);
    List<SecurityFinding> findings = new ArrayList<>();
    Queries.askAll(ensemble.servers(), server -> ask(new StateQuery(target, timeoutMs), server))
        .forEach(findings::addAll);
    findings.addAll(
        ExpiringClients.ask(new StateQuery(target, timeoutMs), ensemble.servers(), Instant.now()));
    findings.addAll(UnequalLists.check(ensemble.servers(), findings));
    MembershipText config = ensemble.probe().config();
    int unfound = config == null ? 0 : config.members().size() - ensemble.servers().size();
    if (unfound > 0) {
      findings.add(
          SecurityFinding.general(
              Level.UNKNOWN, "", unfound + " of the members weren't found", "start and list them"));
    }
    boolean admitsAnonymous = findings.stream().anyMatch(SecurityFinding::givesSessions);
    if (ensemble.servers().stream().anyMatch(server -> server.state().isFromEtcdPort())) {
      findings.addAll(aclsBehindEtcdPorts(target, findings, admitsAnonymous));
    } else {
      // The top of the tree is outside a chroot.
      findings.addAll(
          TopAcls.check(
              target
                  .at(target.servers().replaceFirst("/.*", ""))
                  .with(options ->
                      options.withConnectTimeoutMs(
                          Math.max(timeoutMs, options.connectTimeoutMs()))),
              admitsAnonymous,
              client ->
                  Stream.of(withdrawals(client, ensemble), more.apply(client, ensemble))
                      .flatMap(List::stream)
                      .toList()));
      findings.addAll(unboundSessions(target, ensemble));
    }
    return new SecurityReport(List.copyOf(findings));
  }

  private static List<SecurityFinding> withdrawals(ConclaveClient client, EnsembleReport ensemble) {
    return StoredWithdrawals.gap(ensemble)
        .filter(gap -> client.blocking().exists(Withdrawals.PATH).isPresent())
        .map(gap ->
            SecurityFinding.general(
                Level.WARNING,
                "",
                "withdrawn certificates still connect: " + gap,
                StoredWithdrawals.cure(ensemble)
                    + ". See docs/operate/certificates.md#withdraw-a-certificate"))
        .stream()
        .toList();
  }

  /** Advises the setting where it can take effect. */
  private static List<SecurityFinding> unboundSessions(Target target, EnsembleReport ensemble) {
    return ensemble.servers().stream()
        .filter(
            each -> target.options().tls() != null && StoredWithdrawals.isEnforcedByAll(ensemble))
        .filter(each -> each.hasState() && !each.state().protects(MemberState.Protected.SESSIONS))
        .map(each ->
            SecurityFinding.general(
                Level.WARNING,
                each.address(),
                "a client that learns a session's id can resume it, with any certificate",
                "set protect.sessions=true. See docs/operate/acls.md#protect-sessions-and-keys"))
        .toList();
  }

  /** A member that is started as etcd usually has no port for znodes, and then no ACL matters. */
  private static List<SecurityFinding> aclsBehindEtcdPorts(
      Target target, List<SecurityFinding> ports, boolean admitsAnonymous) {
    if (ports.stream().noneMatch(each -> each.port().matches("clientPort|secureClientPort"))) {
      return List.of();
    }
    String usable = target.options().tls() == null ? "clientPort" : "secureClientPort";
    String servers =
        ports.stream()
            .filter(each -> each.port().equals(usable))
            .map(each ->
                each.server().replaceFirst("\\d+$", "") + each.address().replaceFirst(".*:", ""))
            .collect(Collectors.joining(","));
    return servers.isEmpty()
        ? unknown(
            "", "the ACLs need a port for ZooKeeper's clients", "run the command at that port")
        : TopAcls.check(target.at(servers), admitsAnonymous, client -> List.of());
  }

  private static List<SecurityFinding> ask(StateQuery query, QueriedServer server) {
    String name = server.address();
    Failure failure = server.failure();
    if (failure == null && !server.isConclave()) {
      return unknown(name, "ZooKeeper doesn't report its ports", "check its settings by hand");
    }
    try {
      List<SecurityFinding> found =
          query
              .security(server)
              .lines()
              .flatMap(line -> PortFinding.parse(line).stream())
              .map(finding -> SecurityFinding.of(name, finding))
              .toList();
      if (!found.isEmpty()) {
        return found;
      }
    } catch (StateQuery.AdministratorNeededException e) {
      return unknown(
          name,
          "etcd's port shows this only to its user root",
          "give --auth digest:root:PASSWORD, or root's certificate");
    } catch (IOException e) {
      failure = Objects.requireNonNullElse(failure, Failure.of(e, query.timeoutMs()));
    }
    return failure == null
        ? unknown(name, "it hasn't reported its ports", "repeat the command")
        : unknown(name, failure.text(), cure(failure));
  }

  private static String cure(Failure failure) {
    return failure.isExpiry()
        ? "a certificate has expired; see \"conclave cert list\" and \"conclave cert renew\""
        : "start it, or check the options for TLS";
  }

  private static List<SecurityFinding> unknown(String server, String reason, String cure) {
    return List.of(SecurityFinding.general(Level.UNKNOWN, server, "not checked; " + reason, cure));
  }

  /** Returns the highest level of the findings. */
  public Level level() {
    return findings.stream()
        .map(SecurityFinding::level)
        .max(Comparator.naturalOrder())
        .orElse(Level.UNKNOWN);
  }

  private record Shown(Level level, String summary, String verdict, List<Record> findings) {}

  /** Returns the report for JSON. */
  public Record json() {
    return new Shown(
        level(), summary(), verdict(), findings.stream().map(SecurityFinding::json).toList());
  }

  private String summary() {
    return switch (level()) {
      case EXPOSED -> "Data is exposed.";
      case UNKNOWN -> "No exposed data was found, but the check is incomplete.";
      case WARNING -> "No data is exposed, but see the warnings.";
      case OK -> "No data is exposed.";
    };
  }

  /** Adds which clients can reach exposed data. Scripts may compare the plain summary. */
  private String verdict() {
    return level() == Level.EXPOSED ? "Data is exposed " + audience() + "." : summary();
  }

  private String audience() {
    // Open ACLs and the like expose data at every port for znodes, even if it needs credentials.
    boolean hasOpenZnodes =
        findings.stream().anyMatch(each -> each.level() == Level.EXPOSED && each.port().isEmpty());
    if (findings.stream()
        .filter(each -> each.level() == Level.EXPOSED || (hasOpenZnodes && each.servesZnodes()))
        .anyMatch(SecurityFinding::isOnNetwork)) {
      return "to clients on the network";
    }
    return findings.stream().anyMatch(each -> each.level() == Level.UNKNOWN)
        ? "to programs on the same machine, and the check is incomplete"
        : "only to programs on the same machine";
  }

  /** Returns a table of each member's ports, the findings with their cures, and a summary. */
  public String text() {
    StringBuilder text = new StringBuilder();
    findings.stream()
        .filter(each ->
            !each.server().isEmpty() && (!each.port().isEmpty() || each.level() == Level.OK))
        .collect(
            Collectors.groupingBy(SecurityFinding::server, LinkedHashMap::new, Collectors.toList()))
        .forEach((server, own) -> text.append(table(server, own)).append('\n'));
    findings.stream()
        .filter(each -> each.level() != Level.OK)
        .sorted(Comparator.comparing(SecurityFinding::level).reversed())
        .collect(
            Collectors.groupingBy(
                each -> List.of(each.level(), each.port(), each.text(), each.cure()),
                LinkedHashMap::new,
                Collectors.toList()))
        .values()
        .forEach(same -> text.append(advice(same)));
    if (findings.stream()
        .anyMatch(each -> each.cure().matches("(.*(; then|,) )?(set|remove) .*"))) {
      text.append(
          "Change settings on all members, and restart them one at a time after each step.\n");
    }
    return text + verdict();
  }

  private static String table(String server, List<SecurityFinding> own) {
    String row =
        "  %%-%ss  %%-%ss  %%s\n"
            .formatted(
                own.stream().mapToInt(each -> each.port().length()).reduce(4, Math::max),
                own.stream().mapToInt(each -> each.address().length()).reduce(7, Math::max));
    StringBuilder text = new StringBuilder(server + "\n");
    text.append(row.formatted("PORT", "ADDRESS", "A CLIENT WITHOUT CREDENTIALS"));
    for (SecurityFinding each : own) {
      text.append(
          each.port().isEmpty()
              ? "  " + each.text() + "\n"
              : row.formatted(each.port(), each.address(), each.text()));
    }
    return text.toString();
  }

  private static String advice(List<SecurityFinding> same) {
    SecurityFinding first = same.get(0);
    String servers =
        same.stream().map(SecurityFinding::server).distinct().collect(Collectors.joining(", "));
    return "%-8s %s\n%s         cure: %s\n"
        .formatted(
            first.level().word(),
            first.port().isEmpty() ? first.text() : first.port() + ": " + first.text(),
            servers.isEmpty() ? "" : "         on: " + servers + "\n",
            first
                .cure()
                .replace("; then ", ";\n               then ")
                .replace(". See docs/", ".\n               See docs/"));
  }
}
