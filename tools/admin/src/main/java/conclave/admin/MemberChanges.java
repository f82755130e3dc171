package conclave.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.connection.Target;
import conclave.client.ConclaveClient;
import conclave.client.ConnectionLostException;
import conclave.client.DeadlineException;
import conclave.client.RefusedException;
import conclave.consensus.members.MemberPlan;
import conclave.consensus.members.MemberProcedure;
import conclave.consensus.members.MemberStep;
import conclave.protocol.EnsembleMember;
import conclave.protocol.ErrorCode;
import conclave.protocol.MembershipText;
import conclave.protocol.Request;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes an ensemble's members by {@code reconfig}, in steps that keep the quorum. All methods
 * block, and throw {@link ConclaveException} for errors that waiting doesn't resolve.
 */
public final class MemberChanges {
  private static final long PAUSE_MS = 200;

  private static final long NO_SUCH_VERSION = Long.MAX_VALUE;

  private final ConclaveClient client;
  private final Target target;
  private final Consumer<String> progress;
  private final boolean isDryRun;

  /**
   * @param client for changes, it needs permission to write {@code /zookeeper/config}
   * @param target for short sessions with each member
   * @param progress receives a sentence for each step
   */
  public MemberChanges(ConclaveClient client, Target target, Consumer<String> progress) {
    this(client, target, progress, false);
  }

  private MemberChanges(
      ConclaveClient client, Target target, Consumer<String> progress, boolean isDryRun) {
    this.client = client;
    this.target = target;
    this.progress = progress;
    this.isDryRun = isDryRun;
  }

  /** Returns a copy that checks and reports each change of members, but doesn't make it. */
  public MemberChanges dryRun() {
    return new MemberChanges(client, target, progress, true);
  }

  /** Returns the members and their state. */
  public Roster roster() {
    return roster(null);
  }

  private Roster roster(@Nullable EnsembleMember candidate) {
    MembershipText config = config();
    Map<Long, EnsembleMember> all = new TreeMap<>(config.members());
    if (candidate != null) {
      all.putIfAbsent(candidate.serverId(), candidate);
    }
    return Roster.ask(config, all.values(), target, Roster.ANSWER_WITHIN_MS);
  }

  /** Returns the latest configuration; that of a standalone server has no members. */
  public MembershipText config() {
    client.blocking().sync("/");
    byte[] data = client.blocking().await(client.getConfig()).orThrow().data();
    return MembershipText.parse(data == null ? "" : new String(data, UTF_8));
  }

  /** Adds a server, or changes its role. Returns the reason if that wasn't completed. */
  public Optional<String> add(EnsembleMember server, Duration limit) throws InterruptedException {
    return run(new MemberPlan(server, Set.of()), limit);
  }

  /** Removes all of these members or none. Returns the reason if that wasn't completed. */
  public Optional<String> remove(Set<Long> ids, Duration limit) throws InterruptedException {
    return run(new MemberPlan(null, ids), limit);
  }

  /** Puts a server in the place of a member. Returns the reason if that wasn't completed. */
  public Optional<String> replace(long id, EnsembleMember server, Duration limit)
      throws InterruptedException {
    Map<Long, EnsembleMember> members = config().members();
    EnsembleMember old = members.get(id);
    if (id != server.serverId()) {
      return old == null && !members.containsKey(server.serverId())
          ? Optional.of(
              "Server %s is no member; the members are %s".formatted(id, members.keySet()))
          : run(new MemberPlan(server, Set.of(id)), limit);
    }
    if (old == null || MemberPlan.hasSameAddresses(old, server)) {
      return add(server, limit);
    }
    if (Roster.ask(config(), List.of(old), target, Roster.ANSWER_WITHIN_MS)
        .roles()
        .containsKey(id)) {
      return Optional.of(
          "Server %s is running. Stop it first, or give the new server another id".formatted(id));
    }
    Optional<String> failure = remove(Set.of(id), limit);
    if (isDryRun && failure.isEmpty()) {
      progress.accept("Would add " + MemberPlan.line(server) + ".");
      return failure;
    }
    return failure.isPresent() ? failure : add(server, limit);
  }

  /** Makes a voter the leader. Returns the reason if that wasn't completed. */
  public Optional<String> lead(long id, Duration limit) throws InterruptedException {
    return new LeaderChange(this::roster, before -> LeaderChange.request(client, id), id)
        .run(limit);
  }

  private Optional<String> run(MemberPlan plan, Duration limit) throws InterruptedException {
    if (isDryRun) {
      return preview(plan);
    }
    MemberProcedure procedure = new MemberProcedure(plan, limit.toMillis(), nowMs());
    Set<String> reported = new HashSet<>(Set.of(""));
    while (true) {
      MemberStep step = attempt(procedure, plan);
      if (step instanceof MemberStep.Done) {
        return Optional.empty();
      }
      if (step instanceof MemberStep.Refuse refusal) {
        return Optional.of(refusal.reason());
      }
      if (step instanceof MemberStep.Reconfig change) {
        report(change);
      } else if (step instanceof MemberStep.Wait wait && reported.add(wait.reason())) {
        if (wait.obstacle() == MemberStep.Obstacle.NOT_CAUGHT_UP) {
          requireReconfigEnabled();
        }
        progress.accept(wait.reason() + ". Waiting.");
      }
      Thread.sleep(PAUSE_MS);
    }
  }

  /** Asks the leader by a request that can change nothing, so that no wait is in vain. */
  private void requireReconfigEnabled() {
    try {
      client.blocking().await(client.reconfigure(null, null, null, NO_SUCH_VERSION)).orThrow();
    } catch (RefusedException e) {
      if (e.error() == ErrorCode.RECONFIG_DISABLED) {
        throw e;
      }
    } catch (ConnectionLostException | DeadlineException e) {
      // The change itself gets the same refusal later.
    }
  }

  private Optional<String> preview(MemberPlan plan) {
    EnsembleMember joining = plan.joining();
    Roster roster = roster(joining);
    Optional<String> foreign = roster.refusalExcept(plan.leaving());
    if (foreign.isPresent()) {
      return foreign;
    }
    MemberStep step = plan.firstStep(roster.config(), roster.up());
    if (step instanceof MemberStep.Refuse refusal) {
      return Optional.of(refusal.reason());
    }
    if (step instanceof MemberStep.Done) {
      progress.accept("Nothing would change.");
      return Optional.empty();
    }
    if (joining != null) {
      progress.accept("Would add " + MemberPlan.line(joining) + ".");
    }
    roster.config().members().values().stream()
        .filter(member -> plan.leaving().contains(member.serverId()))
        .forEach(member -> progress.accept("Would remove " + MemberPlan.line(member) + "."));
    return Optional.empty();
  }

  private MemberStep attempt(MemberProcedure procedure, MemberPlan plan) {
    try {
      long askedMs = nowMs();
      Roster roster = roster(plan.joining());
      Optional<String> foreign = roster.refusalExcept(plan.leaving());
      if (foreign.isPresent()) {
        return new MemberStep.Refuse(MemberStep.Obstacle.INVALID, foreign.get());
      }
      MemberStep step = procedure.next(roster.config(), roster.up(), askedMs);
      return step instanceof MemberStep.Reconfig change
          ? commit(procedure, change, roster.config())
          : step;
    } catch (ConnectionLostException | DeadlineException e) {
      return procedure.unanswered(nowMs());
    }
  }

  private MemberStep commit(
      MemberProcedure procedure, MemberStep.Reconfig change, MembershipText config) {
    Request.Reconfig request = change.request(config);
    ErrorCode error = ErrorCode.OK;
    RefusedException refusal = null;
    try {
      client
          .blocking()
          .await(
              client.reconfigure(
                  request.joiningServers(),
                  request.leavingServers(),
                  request.newMembers(),
                  request.configVersion()))
          .orThrow();
    } catch (ConnectionLostException | DeadlineException e) {
      error = ErrorCode.CONNECTION_LOSS;
    } catch (RefusedException e) {
      error = e.error();
      refusal = e;
    }
    MemberStep next = procedure.answered(change, error, nowMs());
    if (next == null) {
      throw Objects.requireNonNull(refusal);
    }
    return next;
  }

  private void report(MemberStep.Reconfig change) {
    EnsembleMember joining = change.joining();
    if (joining != null) {
      progress.accept(
          "Server %s is %s."
              .formatted(joining.serverId(), joining.observer() ? "an observer" : "a voter"));
    }
    change.leaving().forEach(id -> progress.accept("Server " + id + " is removed."));
  }

  private static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
