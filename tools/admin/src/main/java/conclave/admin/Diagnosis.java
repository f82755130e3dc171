package conclave.admin;

import conclave.admin.Verdict.Finding;
import conclave.admin.Verdict.Kind;
import conclave.admin.Verdict.Level;
import conclave.admin.member.Failure;
import conclave.admin.member.QueriedServer;
import conclave.protocol.status.Figure;
import conclave.protocol.status.Problem.Code;
import conclave.protocol.status.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives a verdict from a report. The alert rules for Prometheus use the same thresholds. */
final class Diagnosis {
  /** Servers aren't asked at the same instant, so a busy ensemble always shows some lag. */
  private static final long MAX_LAG_TXNS = 10_000;

  private static final int MAX_USE_PERCENT = 80;
  private static final int MIN_FREE_DISK_PERCENT = 10;

  /** Twice the step by which a log file grows by default. */
  private static final long MIN_FREE_DISK_BYTES = 128L << 20;

  private static final Duration MIN_DISK_LIFE = Duration.ofDays(7);

  /** A shorter time may be one burst of writes. */
  private static final Duration MIN_OBSERVED_GROWTH = Duration.ofHours(1);

  private static final Duration MIN_CERTIFICATE_LIFE = Duration.ofDays(14);

  /** The metrics for a limit and its use, with the limit's name for operators. */
  private record Limit(Kind kind, Figure used, Figure max, String name) {}

  private static final List<Limit> LIMITS =
      List.of(
          new Limit(Kind.MEMORY, Figure.MEMORY_BYTES, Figure.MAX_MEMORY_BYTES, "maxMemoryBytes"),
          new Limit(Kind.MEMORY, Figure.TREE_BYTES, Figure.MAX_TREE_BYTES, "maxTreeBytes"),
          new Limit(Kind.MEMORY, Figure.UNREAD_BYTES, Figure.MAX_UNREAD_BYTES, "maxUnreadBytes"),
          new Limit(
              Kind.MEMORY,
              Figure.ETCD_USED_BYTES,
              Figure.ETCD_QUOTA_BYTES,
              "etcdQuotaBackendBytes, or of what the heap allows for keys"),
          new Limit(
              Kind.FILES,
              Figure.OPEN_FILE_DESCRIPTOR_COUNT,
              Figure.MAX_FILE_DESCRIPTOR_COUNT,
              "the limit for open files"));

  private final EnsembleReport report;
  private final Instant now;
  private final List<Finding> findings = new ArrayList<>();

  Diagnosis(EnsembleReport report, Instant now) {
    this.report = report;
    this.now = now;
  }

  Verdict verdict() {
    checkQuorum();
    checkLeaderTimeout();
    checkIds();
    checkOutsiders();
    checkAlarm();
    checkCounters(Code.COUNTER_OVERFLOW, Level.CRITICAL);
    checkCounters(Code.HIGH_COUNTER, Level.WARNING);
    checkShared(Code.TREE_REFUSES, Level.CRITICAL, Kind.REFUSAL);
    checkShared(Code.WRITES_REFUSED, Level.WARNING, Kind.REFUSAL);
    checkShared(Code.FILLING, Level.WARNING, Kind.FORECAST);
    checkShared(Code.SIZE_NEAR_LIMIT, Level.WARNING, Kind.LIMIT);
    checkShared(Code.IGNORED_QUOTAS, Level.OK, Kind.QUOTA);
    checkShared(Code.HIDDEN_NAMES, Level.OK, Kind.UNCHECKED);
    checkClientCertificates();
    for (QueriedServer server : report.servers()) {
      checkService(server);
      checkStalls(server);
      checkData(server);
      checkDisk(server, Figure.DATA_DIR_FREE_BYTES, Figure.DATA_DIR_TOTAL_BYTES, "dataDir");
      checkDisk(server, Figure.LOG_DIR_FREE_BYTES, Figure.LOG_DIR_TOTAL_BYTES, "dataLogDir");
      checkPurging(server);
      checkLimits(server);
      checkHistory(server);
      checkCertificate(server);
      warnOf(server, Code.OPEN_PORT, Kind.SECURITY);
    }
    noteUnchecked(
        "mntr isn't in 4lw.commands.whitelist, and no AdminServer gives its metrics, so disks, memory and certificates",
        server -> !server.hasMetrics());
    noteUnchecked(
        "ZooKeeper doesn't report disks and certificates, so they",
        server -> server.hasMetrics() && server.figure(Figure.DATA_DIR_TOTAL_BYTES) < 0);
    return new Verdict(report.mayFail(), findings);
  }

  private void checkQuorum() {
    if (!report.hasQuorum() || report.leader() == null) {
      boolean mayHaveOne =
          report.votersUp() > 0
              || report.servers().stream()
                  .anyMatch(each -> each.withholdsState() || each.role().followsLeader());
      add(
          mayHaveOne ? Level.WARNING : Level.CRITICAL,
          Kind.QUORUM,
          null,
          "no listed server is known to lead a quorum");
    } else if (report.votersUp() < report.voters()) {
      add(
          Level.WARNING,
          Kind.QUORUM,
          null,
          "only %s of %s voters are known to be up".formatted(report.votersUp(), report.voters()));
    }
  }

  private void checkLeaderTimeout() {
    if (report.servers().stream().anyMatch(each -> each.state().has(Code.SLOW_ELECTIONS))) {
      add(
          Level.OK,
          Kind.QUORUM,
          null,
          """
          a member runs ZooKeeper, or has leaderTimeoutMs=0. So a silent \
          leader is replaced after syncLimit, and a lock of another client than Conclave's can \
          have two holders for that long\
          """);
    }
  }

  private void checkIds() {
    if (report.servers().stream()
            .map(each -> each.state().ensembleId())
            .filter(Objects::nonNull)
            .distinct()
            .count()
        > 1) {
      add(Level.CRITICAL, Kind.DIVERGENCE, null, "the servers belong to different ensembles");
    } else if (report.servers().stream().filter(each -> each.role() == Role.LEADER).count() > 1) {
      add(
          Level.WARNING,
          Kind.DIVERGENCE,
          null,
          "several servers lead; if that lasts, stop all but one, and compare their server.N lines");
    }
  }

  private void checkOutsiders() {
    List<QueriedServer> outsiders =
        report.servers().stream()
            .filter(each -> each.state().has(Code.OUTSIDE_CONFIGURATION))
            .toList();
    for (QueriedServer server : outsiders) {
      add(
          Level.WARNING,
          Kind.MEMBER,
          server,
          "runs, but is no member: it was removed, or hasn't been added. Stop it, or add it");
    }
    QueriedServer leader = report.leader();
    long named = outsiders.stream().filter(each -> each.role() == Role.FOLLOWER).count();
    long others = leader == null ? 0 : leader.figure(Figure.SYNCED_NON_VOTING_FOLLOWERS) - named;
    if (others > 0) {
      add(
          Level.WARNING,
          Kind.MEMBER,
          leader,
          "has followers that are no members (%s): they were removed, or haven't been added"
              .formatted(others));
    }
  }

  private void checkService(QueriedServer server) {
    Failure failure = server.failure();
    Long lag = report.lag(server);
    if (failure != null && failure.code() == Failure.Code.EXPIRED_SERVER_CERTIFICATE) {
      add(Level.CRITICAL, Kind.CERTIFICATE, server, failure.text());
    } else if (failure != null) {
      add(Level.WARNING, Kind.MEMBER, server, failure.text());
    } else if (server.refusesWrites()) {
      add(Level.WARNING, Kind.MEMBER, server, "has no leader, and serves only reads");
    } else if (server.role() == Role.STANDALONE && report.servers().size() > 1) {
      add(
          Level.CRITICAL,
          Kind.DIVERGENCE,
          server,
          "is standalone, and shares no data with the other servers");
    } else if (lag != null && lag > MAX_LAG_TXNS) {
      add(Level.WARNING, Kind.LAG, server, lag + " transactions behind the leader");
    }
    server
        .state()
        .texts(Code.DRAINED)
        .forEach(time -> add(Level.OK, Kind.MEMBER, server, "is drained " + time));
  }

  private void checkStalls(QueriedServer server) {
    server
        .state()
        .texts(Code.SHORT_OF_CPU)
        .forEach(how -> add(Level.OK, Kind.MEMBER, server, "is short of CPU: " + how));
    server
        .state()
        .texts(Code.DISK_HANGS)
        .forEach(how -> add(Level.CRITICAL, Kind.DISK, server, "its disk hangs: " + how));
    if (server.figure(Figure.AUDIT_QUEUE_FULL) > 0) {
      add(Level.CRITICAL, Kind.MEMBER, server, "writes wait, because its audit log is blocked");
    }
  }

  private void checkData(QueriedServer server) {
    if (server.state().has(Code.CONFLICT)) {
      add(Level.CRITICAL, Kind.DIVERGENCE, server, "is in conflict with another server");
    }
    warnOf(server, Code.WARNING, Kind.DIVERGENCE);
    if (server.figure(Figure.DIGEST_MISMATCHES_COUNT) > 0) {
      add(
          Level.CRITICAL,
          Kind.DIVERGENCE,
          server,
          "its data digest has differed from the leader's");
    }
  }

  private void checkDisk(
      QueriedServer server, Figure freeBytes, Figure totalBytes, String setting) {
    long free = server.figure(freeBytes);
    long total = server.figure(totalBytes);
    boolean isFull = free < MIN_FREE_DISK_BYTES;
    if (total > 0 && (isFull || 100.0 * free / total < MIN_FREE_DISK_PERCENT)) {
      add(
          isFull ? Level.CRITICAL : Level.WARNING,
          Kind.DISK,
          server,
          "the disk of %s has %s of %s MiB free".formatted(setting, free >> 20, total >> 20));
    }
  }

  private void checkPurging(QueriedServer server) {
    if (server.figure(Figure.PURGE_INTERVAL_HOURS) != 0) {
      return;
    }
    Duration left = Duration.ofSeconds(server.figure(Figure.DISK_FULL_IN_SECONDS));
    String text = "keeps all snapshots and logs (autopurge.purgeInterval=0)";
    if (left.isNegative()) {
      add(Level.OK, Kind.DISK, server, text);
      return;
    }
    boolean isSoon =
        left.compareTo(MIN_DISK_LIFE) < 0
            && server.figure(Figure.UPTIME) >= MIN_OBSERVED_GROWTH.toMillis();
    String time =
        left.toDays() > 1
            ? left.toDays() + " days"
            : left.toHours() > 1 ? left.toHours() + " hours" : left.toMinutes() + " minutes";
    add(
        isSoon ? Level.WARNING : Level.OK,
        Kind.DISK,
        server,
        text + "; its disk lasts about " + time);
  }

  /** The members' figures about the same data differ slightly, so one member's texts count. */
  private void checkShared(Code code, Level level, Kind kind) {
    Stream.concat(Stream.ofNullable(report.leader()), report.servers().stream())
        .map(each -> each.state().texts(code))
        .filter(texts -> !texts.isEmpty())
        .limit(1)
        .flatMap(List::stream)
        .forEach(text -> add(level, kind, null, text));
  }

  private void warnOf(QueriedServer server, Code code, Kind kind) {
    server.state().texts(code).forEach(text -> add(Level.WARNING, kind, server, text));
  }

  private void checkLimits(QueriedServer server) {
    warnOf(server, Code.CLIENTS_REFUSED, Kind.REFUSAL);
    warnOf(server, Code.CLIENTS_NEAR_LIMIT, Kind.LIMIT);
    if (!server.hasMetrics()) {
      warnOf(server, Code.MEMORY_NEAR_LIMIT, Kind.MEMORY);
    }
    for (Limit limit : LIMITS) {
      long max = server.figure(limit.max());
      double percent = max > 0 ? 100.0 * server.figure(limit.used()) / max : 0;
      if (percent > MAX_USE_PERCENT) {
        add(
            percent >= 100 ? Level.CRITICAL : Level.WARNING,
            limit.kind(),
            server,
            "uses %s %% of %s".formatted((long) percent, limit.name()));
      }
    }
  }

  private void checkHistory(QueriedServer server) {
    if (server.figure(Figure.ETCD_HISTORY_TOO_SHORT) > 0) {
      add(
          Level.WARNING,
          Kind.MEMORY,
          server,
          "watchers have lost their place, because the history of the keys lacks memory and reaches back only %s s; the leader's log names the settings"
              .formatted(server.figure(Figure.ETCD_HISTORY_AGE_SECONDS)));
    }
  }

  /** The alarm is the ensemble's, so any member's report of it counts. */
  private void checkAlarm() {
    if (report.servers().stream().anyMatch(each -> each.figure(Figure.ETCD_SPACE_ALARM) > 0)) {
      add(
          Level.CRITICAL,
          Kind.MEMORY,
          null,
          "the alarm NOSPACE refuses puts of etcd's clients; free space, then run `etcdctl alarm disarm`");
    }
  }

  /** All members have the same counters, so each has one finding. */
  private void checkCounters(Code code, Level level) {
    report.servers().stream()
        .flatMap(each -> each.state().texts(code).stream())
        .distinct()
        .forEach(text -> add(level, Kind.SEQUENCE, null, text));
  }

  private void checkCertificate(QueriedServer server) {
    warnOf(server, Code.OUTDATED_TLS_FILES, Kind.CERTIFICATE);
    long seconds = server.figure(Figure.DUE_CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS);
    if (seconds > 0 && seconds < now.plus(MIN_CERTIFICATE_LIFE).getEpochSecond()) {
      Instant expiry = Instant.ofEpochSecond(seconds);
      boolean isValid = expiry.isAfter(now);
      add(
          isValid ? Level.WARNING : Level.CRITICAL,
          Kind.CERTIFICATE,
          server,
          "a certificate " + (isValid ? "expires" : "expired") + " at " + expiry);
    }
  }

  /** A client may use several members, so there is one finding for all. */
  private void checkClientCertificates() {
    report.servers().stream()
        .map(each -> each.figure(Figure.DUE_CLIENT_CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS))
        .filter(seconds -> seconds > 0 && seconds < now.plus(MIN_CERTIFICATE_LIFE).getEpochSecond())
        .min(Comparator.naturalOrder())
        .map(Instant::ofEpochSecond)
        .ifPresent(expiry ->
            add(
                Level.WARNING,
                Kind.CERTIFICATE,
                null,
                "a client's certificate %s at %s; `conclave status --security` names it"
                    .formatted(expiry.isAfter(now) ? "expires" : "expired", expiry)));
  }

  private void noteUnchecked(String what, Predicate<QueriedServer> applies) {
    List<String> servers =
        report.servers().stream()
            .filter(QueriedServer::isServing)
            .filter(applies)
            .map(QueriedServer::address)
            .toList();
    if (!servers.isEmpty()) {
      add(
          Level.OK,
          Kind.UNCHECKED,
          null,
          what + " aren't checked at " + String.join(", ", servers));
    }
  }

  private void add(Level level, Kind kind, @Nullable QueriedServer server, String text) {
    findings.add(new Finding(level, kind, server == null ? null : server.address(), text));
  }
}
