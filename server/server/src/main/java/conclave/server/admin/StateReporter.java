package conclave.server.admin;

import conclave.protocol.MembershipText;
import conclave.protocol.status.DataPosition;
import conclave.protocol.status.Figure;
import conclave.protocol.status.MemberState;
import conclave.protocol.status.MemberState.Protected;
import conclave.protocol.status.Problem;
import conclave.protocol.status.Problem.Code;
import conclave.protocol.status.Role;
import conclave.replica.LogPosition;
import conclave.replica.identity.Conflict;
import conclave.replica.members.Wait;
import conclave.server.capacity.Disclosure;
import conclave.server.capacity.LimitProblems;
import conclave.server.capacity.LimitReport;
import conclave.server.config.Protection;
import conclave.state.Lineage;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Fills in a server's report of itself. Reads files. */
final class StateReporter {
  private final ServerView view;
  private final ServerView.@Nullable MemberView member;
  private final boolean isServing;
  private final Advice wording;
  private final List<Problem> problems = new ArrayList<>();

  StateReporter(ServerView view) {
    this.view = view;
    this.member = view.member();
    this.isServing = view.isServing();
    this.wording = Advice.of(view.config(), view.assessment());
  }

  /**
   * @param hasMntr whether the port shows the metrics
   * @param members null except on etcd's port
   */
  MemberState state(boolean hasMntr, @Nullable MembershipText members) {
    long id = view.config().directories().serverId();
    LogPosition end = view.position();
    boolean isFollower = member != null && member.isLearner() && !member.self().observer();
    ServerView.EtcdAddress etcd = view.etcdAddress();
    findProblems();
    return new MemberState(
        member == null && members == null ? null : id,
        view.ensembleId() == 0 ? null : Lineage.format(view.ensembleId()),
        view.version(),
        isServing ? Role.of(view.mode()) : Role.NONE,
        view.lastProcessedZxid(),
        end == null
            ? null
            : new DataPosition(id, end.lastZxid(), end.currentEpoch(), end.isIncomplete()),
        member != null && isFollower && isServing ? member.leaderId() : null,
        members,
        new MemberState.Ports(
            view.adminUrl(), etcd == null ? null : etcd.url(), etcd == null ? 0 : etcd.clusterId()),
        figures(hasMntr),
        protections(),
        view.enforcement(),
        List.copyOf(problems),
        wording.configFile());
  }

  private void findProblems() {
    Wait wait = view.waitReason();
    if (wait != null) {
      add(Code.WAITS, wording.fit(wait.text()));
    }
    if (view.supersededBy() != 0) {
      add(Code.SUPERSEDED, Lineage.format(view.supersededBy()));
    }
    if (view.isOutsideConfiguration()) {
      add(Code.OUTSIDE_CONFIGURATION, "false");
    }
    String supervised = wording.supervised();
    if (supervised != null) {
      add(Code.NEXT_STEP, supervised);
    }
    List<Conflict> conflicts = view.conflicts();
    conflicts.forEach(each -> add(Code.CONFLICT, each.description()));
    conflicts.stream()
        .map(each -> supervised == null ? wording.fit(each.advice()) : supervised)
        .distinct()
        .forEach(advice -> add(Code.CONFLICT_ADVICE, advice));
    long unsyncedMs = view.unsyncedAgeMs();
    if (unsyncedMs >= HungDisk.AFTER_MS) {
      add(Code.DISK_HANGS, "a write has waited for " + unsyncedMs + " ms");
    }
    if (view.isCutOff()) {
      add(Code.CUT_OFF, "no quorum confirms its heartbeats, so it answers no clients");
    }
    boolean hasPeers = member != null && member.voters() > 1;
    if (hasPeers && isServing && !view.isReadOnly() && view.leaderTimeoutMs() == 0) {
      add(Code.SLOW_ELECTIONS, "syncLimit");
    }
    if (view.hasOutdatedTlsFiles()) {
      add(Code.OUTDATED_TLS_FILES, "cannot load its changed TLS files; its log says why");
    }
    long drainMs = view.drainMs();
    if (drainMs > 0) {
      add(Code.DRAINED, "for " + drainMs / 1000 + " s more");
    }
    if (view.isShortOfCpu()) {
      add(Code.SHORT_OF_CPU, "its work is often late; give it more CPU, or reduce the load");
    }
    view.warnings().forEach(each -> add(Code.WARNING, each));
    view.openPorts().forEach(each -> add(Code.OPEN_PORT, each));
    // A report needs no login, so it has only those names that any client can find.
    boolean isOpen =
        view.config().security().protection().equals(Protection.NONE)
            && view.config().security().enforcedAuthSchemes().isEmpty()
            && view.secureClientPort() < 0;
    problems.addAll(SequenceOverflow.problems(view, isOpen));
    LimitReport limits = view.limits();
    problems.addAll(LimitProblems.of(limits, isOpen ? limits.withoutLogin() : Disclosure.NOTHING));
  }

  private void add(Code code, String text) {
    problems.add(new Problem(code, text));
  }

  /** Like {@code srvr} and {@code mntr}, a server that doesn't serve shows no load. */
  private Map<Figure, Number> figures(boolean hasMntr) {
    Set<String> shown =
        Stream.of(Figure.values())
            .filter(
                each -> isServing ? hasMntr || !each.needsMntr() : each == Figure.ATTACHED_BACKUPS)
            .map(Figure::key)
            .collect(Collectors.toSet());
    Map<String, Object> metrics = new HashMap<>();
    Monitor.request(
        view,
        metric -> shown.contains(metric.key()) || shown.contains("sum_" + metric.key()),
        new MonitorLines(metrics::put));
    return Figure.among(metrics);
  }

  /** Returns the settings {@code protect.*} that are in effect. */
  private Set<Protected> protections() {
    Protection settings = view.config().security().protection();
    Set<Protected> all = EnumSet.allOf(Protected.class);
    all.removeIf(each ->
        !switch (each) {
          case ROOT -> settings.root();
          case SUBTREES -> settings.subtrees() && !view.config().features().skipAcl();
          case SNAPSHOTS -> settings.coversSnapshots();
          case COMMANDS -> settings.commands();
          case KEYS -> settings.keys();
          case SESSIONS -> settings.root() && settings.sessions();
        });
    return all;
  }
}
