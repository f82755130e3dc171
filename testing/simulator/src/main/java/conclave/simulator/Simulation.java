package conclave.simulator;

import static conclave.protocol.Zxid.hex;

import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.Zxid;
import conclave.replica.RoleView;
import conclave.simulator.Fault.Timed;
import conclave.simulator.Randoms.Purpose;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One ensemble from its start to its end. First there are faults; then there are none, and the
 * ensemble must be available within a bounded time, through every member. In the end, all members
 * must have the same data.
 */
public final class Simulation {
  private static final long RECOVERY_MS = 120_000;

  /** In addition to syncLimit, in which silence is noticed: connecting, and an election. */
  private static final long ELECTION_MS = 8_000;

  /**
   * In addition to initLimit, if some members are unreachable: a new leader may become unreachable
   * while it synchronises, and observers may try several members.
   */
  private static final long PARTIAL_ELECTION_MS = 15_000;

  /** For how long a member ignores a candidate at most. */
  private static final int LONGEST_RETRY_TICKS = 8;

  private static final long STEP_MS = 100;
  private static final long MAX_SESSION_TIMEOUT_MS = 32_000;

  /** For clients that tests or a {@link Starvation} add. */
  private static final int SPARE_MACHINES = 12;

  private final Options options;
  private final Randoms randoms;
  private final Scheduler scheduler;
  private final Network network;
  private final Ensemble ensemble;
  private final Invariants invariants;
  private final HistoryChecker checker;
  private final List<Member> members = new ArrayList<>();
  private final List<SimulatedClient> clients = new ArrayList<>();
  private final List<SimulatedKeyClient> keyClients = new ArrayList<>();

  /** One client for each member, which connects only to that member. */
  private final List<SimulatedClient> probes = new ArrayList<>();

  private final Workload workload;
  private final List<ClientMachine> machines = new ArrayList<>();

  /** Sends reconfigurations; null if the members don't change. */
  private final @Nullable SimulatedClient operator;

  private final FaultInjector faults;

  Simulation(long seed, Options options, Mutation mutation, @Nullable Consumer<String> trace) {
    this(seed, options, mutation, Workload.NONE, trace);
  }

  private Simulation(
      long seed,
      Options options,
      Mutation mutation,
      Workload workload,
      @Nullable Consumer<String> trace) {
    this.options = options;
    this.workload = workload;
    this.randoms = new Randoms(seed);
    this.scheduler = new Scheduler(randoms, trace);
    int addresses =
        2 * options.members() + options.clients + SPARE_MACHINES + workload.machines() + 1;
    this.network = new Network(scheduler, randoms, addresses, options.delayUs, options.bandwidth);
    if (options.proxies) {
      network.addProxies();
    }
    InitialConfiguration configuration = new InitialConfiguration(options);
    CommittedLog log =
        new CommittedLog(options.sessions != Options.Sessions.GLOBAL, options.mixedVersions);
    this.invariants =
        new Invariants(scheduler, options, members, configuration.quorums(members), log);
    this.checker = new HistoryChecker(log, invariants::isCommitted);
    this.ensemble =
        new Ensemble(
            scheduler,
            randoms,
            options,
            network,
            invariants,
            new MixUpChecker(),
            mutation,
            members);
    for (int i = 0; i < options.members(); i++) {
      Member member = new Member(ensemble, i, configuration.of(i));
      members.add(member);
      network.add(member);
    }
    List<Integer> all = members.stream().map(Member::index).toList();
    for (int i = 0; i < options.clients; i++) {
      clients.add(client(i, all, options.thinkMs, options.pipelined));
    }
    for (int i = 0; i < options.keyClients; i++) {
      keyClients.add(new SimulatedKeyClient(ensemble, i));
    }
    for (int i = 0; i < options.members(); i++) {
      probes.add(client(1000 + i, List.of(i), 1, 1));
    }
    for (int i = 0; i < workload.machines(); i++) {
      machines.add(new ClientMachine(ensemble, workload, i));
    }
    if (options.reconfigs) {
      invariants.quorums().inForce(configuration.of(0));
      operator = client(2000, all, 1, 1);
    } else {
      operator = null;
    }
    this.faults = new FaultInjector(ensemble, clients, machines, operator);
  }

  SimulatedClient client(int number, List<Integer> servers, long thinkMs, int pipelined) {
    return new SimulatedClient(ensemble, checker, number, servers, thinkMs, pipelined);
  }

  // --- running

  /** Runs one seed with the faults that it draws. */
  public static Verdict run(long seed, Options options, @Nullable Consumer<String> trace) {
    return run(seed, options, Long.MAX_VALUE, trace);
  }

  /** Runs the first steps of one seed. */
  public static Verdict run(
      long seed, Options options, long maxSteps, @Nullable Consumer<String> trace) {
    return new Simulation(seed, options, Mutation.NONE, trace)
        .run(FaultPlan.draw(seed, options), maxSteps);
  }

  /**
   * Runs one seed with a workload, whose processes have additional faults.
   *
   * @param faultEveryMs the mean time between two of these faults
   */
  public static Verdict run(
      long seed,
      Options options,
      Workload workload,
      long faultEveryMs,
      @Nullable Consumer<String> trace) {
    List<Timed> faults = FaultPlan.draw(seed, options);
    faults.addAll(FaultPlan.drawForMachines(seed, options, workload.machines(), faultEveryMs));
    return new Simulation(seed, options, Mutation.NONE, workload, trace)
        .run(faults, Long.MAX_VALUE);
  }

  /** Runs one seed with these faults. */
  static Verdict run(
      long seed,
      Options options,
      List<Timed> faults,
      Mutation mutation,
      @Nullable Consumer<String> trace) {
    return new Simulation(seed, options, mutation, trace).run(faults, Long.MAX_VALUE);
  }

  Verdict run(List<Timed> planned, long maxSteps) {
    scheduler.stopAfter(maxSteps);
    Violation violation = null;
    try {
      if (options.life) {
        new Life(this, ensemble).run(planned, faults);
      } else if (options.lastingFaults) {
        begin();
        progress().run(planned);
        end();
      } else {
        begin();
        invariants.heartbeats().begin(clients);
        planned.forEach(this::schedule);
        if (options.starved) {
          new Starvation(this, ensemble).run(planned);
        }
        scheduler.runUntil(options.durationMs * Scheduler.MS);
        end();
      }
    } catch (Scheduler.Stopped e) {
      scheduler.log(() -> "stopped after " + maxSteps + " steps");
    } catch (Violation e) {
      violation = e;
      scheduler.log(() -> "VIOLATION " + e.getMessage());
    }
    return new Verdict(
        randoms.seed(),
        violation,
        planned,
        scheduler.nowUs() / Scheduler.MS,
        invariants.log().size(),
        scheduler.steps(),
        scheduler.hash());
  }

  ProgressChecker progress() {
    return new ProgressChecker(this, ensemble, faults, invariants.quorums());
  }

  /** Starts all members and clients. */
  void begin() {
    members.forEach(member -> member.startLater(member.random().nextLong(1_000)));
    clients.forEach(SimulatedClient::start);
    keyClients.forEach(SimulatedKeyClient::start);
    machines.forEach(ClientMachine::start);
    if (operator != null) {
      operator.start();
      operator.rest();
    }
  }

  void schedule(Timed fault) {
    scheduler.at(fault.atMs() * Scheduler.MS, () -> faults.inject(fault.fault()));
  }

  /** Ends the faults, and checks everything that must be true after them. */
  void end() {
    invariants.heartbeats().end();
    heal();
    if (options.starved) {
      // The time limits below don't include the work that remains from a flood.
      await("members complete the work of a flood", 10 * RECOVERY_MS, this::isIdle, this::roles);
    }
    isolateMinority();
    heal();
    awaitAvailable();
    workload.healed();
    writeThroughEachMember();
    endWorkload();
    settle();
    invariants.log().keys().checkPostponed();
    Comparison.run(members, invariants.log());
    endSessions();
    settle();
    Comparison.run(members, invariants.log());
    if (options.mixUps) {
      new LastMixUp(this, ensemble).run();
    }
  }

  private boolean isIdle() {
    return isAvailable(members)
        && members.stream()
            .allMatch(it ->
                hasAppliedAll(it)
                    && it.replica().isIdle()
                    && it.cpu().nowUs() == scheduler.nowUs());
  }

  void heal() {
    scheduler.log(() -> "all faults end");
    faults.endMixUps();
    machines.forEach(ClientMachine::heal);
    members.forEach(member -> member.spareLogBytes = Long.MAX_VALUE);
    healMembers();
  }

  void healMembers() {
    network.healAll();
    for (Member member : members) {
      member.heal();
      if (!member.isUp()) {
        scheduler.after(100 * Scheduler.MS, member::start);
      }
    }
  }

  /** Cuts off members that aren't needed for a quorum; clients still reach them. */
  private void isolateMinority() {
    List<Member> majority = new ArrayList<>(members);
    SplittableRandom random = randoms.of(Purpose.CORE, 0);
    for (int i = random.nextInt(members.size()); i > 0; i--) {
      Member left = majority.remove(random.nextInt(majority.size()));
      if (!invariants
          .quorums()
          .isQuorum(member -> majority.contains(member) && member.state().isComplete)) {
        majority.add(left);
      }
    }
    if (majority.size() == members.size() || options.reconfigs && !isSettled(majority)) {
      return;
    }
    scheduler.log(() -> "connected members: " + majority.stream().map(Member::sid).toList());
    for (Member member : members) {
      for (Member other : members) {
        if (member != other && !(majority.contains(member) && majority.contains(other))) {
          network.cutForGood(member.index(), other.index());
        }
      }
    }
    int ticks = Math.max(options.initLimitTicks, options.syncLimitTicks) + doubtTicks();
    await(
        "a connected quorum is available within a bounded time",
        electionMs((long) ticks * options.tickTimeMs + PARTIAL_ELECTION_MS),
        () -> isAvailable(majority),
        this::roles);
  }

  /** Whether no reconfiguration is pending, and these members know the latest one. */
  private boolean isSettled(List<Member> some) {
    long version = invariants.quorums().configuration().version();
    return !faults.isReconfiguring()
        && some.stream().allMatch(member -> member.configuration().version() == version);
  }

  void awaitAvailable() {
    // A member that has lost its accepted epoch waits for initLimit before it votes.
    boolean allVote = members.stream().allMatch(member -> member.state().isComplete);
    int ticks = options.syncLimitTicks + (allVote ? 0 : options.initLimitTicks);
    // A synchronising learner sends nothing, so it notices a broken link only after initLimit.
    if (members.stream().anyMatch(Simulation::isSynchronising)) {
      ticks = Math.max(ticks, options.initLimitTicks);
    }
    await(
        "the ensemble is available within a bounded time after faults",
        electionMs((long) (ticks + doubtTicks()) * options.tickTimeMs + ELECTION_MS),
        () -> isAvailable(members),
        this::roles);
  }

  /** A member waits for other candidates before it takes a snapshot of epochs without terms. */
  private int doubtTicks() {
    return options.isOneVersion() ? 0 : options.initLimitTicks + LONGEST_RETRY_TICKS;
  }

  /** A member that isn't in the configuration asks for a leader at ever longer intervals. */
  private long electionMs(long ms) {
    return options.reconfigs ? RECOVERY_MS : ms;
  }

  private void writeThroughEachMember() {
    for (Member member : members) {
      if (isServing(member)) {
        SimulatedClient probe = probes.get(member.index());
        probe.start();
        probe.rest();
        int mode = CreateMode.PERSISTENT_SEQUENTIAL.flag();
        probe.want(new Request.Create(OpCode.CREATE, "/probe-", new byte[0], Acl.OPEN, mode, 0));
      }
    }
    await(
        "a write succeeds through every member",
        RECOVERY_MS,
        () -> isAvailable(members) && members.stream().allMatch(this::hasWritten),
        this::roles);
  }

  /** A member that has become the leader meanwhile may not serve clients. */
  private boolean hasWritten(Member member) {
    SimulatedClient probe = probes.get(member.index());
    return !probe.isStarted() || probe.answeredWrites() > 0 || !isServing(member);
  }

  private void endWorkload() {
    await(
        "the workload completes after faults",
        RECOVERY_MS,
        () -> workload.missing().isEmpty(),
        workload::missing);
    machines.forEach(ClientMachine::end);
  }

  /** Ends the load, and waits until all members have applied everything. */
  private void settle() {
    if (operator != null) {
      operator.rest();
    }
    clients.forEach(SimulatedClient::rest);
    keyClients.forEach(SimulatedKeyClient::rest);
    scheduler.advance(2 * Scheduler.SECOND);
    await(
        "every request is answered, or its connection is closed",
        RECOVERY_MS,
        () ->
            clients.stream().allMatch(SimulatedClient::isIdle)
                && keyClients.stream().allMatch(SimulatedKeyClient::isIdle),
        this::roles);
    await(
        "all members apply all transactions",
        RECOVERY_MS,
        () -> isAvailable(members) && members.stream().allMatch(this::hasAppliedAll),
        this::roles);
  }

  private boolean hasAppliedAll(Member member) {
    SimulatedHost host = member.host();
    return host != null && host.replica().state().lastAppliedZxid() == invariants.log().last();
  }

  /** Closes some sessions, and lets the others expire. */
  private void endSessions() {
    for (int i = 0; i < clients.size(); i++) {
      if (i % 2 == 0) {
        clients.get(i).close();
      } else {
        clients.get(i).vanish();
      }
    }
    probes.forEach(SimulatedClient::vanish);
    if (operator != null) {
      operator.vanish();
    }
    // Each new leader gives every session its whole timeout, and epochs may be short: the ends of
    // the sessions can use up several.
    long epochs = invariants.log().model().sessions().size() / options.zxidsPerEpoch;
    long leaders = options.zxidsPerEpoch < Zxid.LAST_COUNTER ? 3 + epochs : 1;
    // The leader may still move to each of the two higher priorities.
    leaders += options.priorities.isEmpty() ? 0 : 2;
    await(
        "silent sessions expire",
        leaders * MAX_SESSION_TIMEOUT_MS + 10L * options.tickTimeMs,
        () -> invariants.log().model().sessions().isEmpty(),
        () -> invariants.log().model().sessions().toString());
  }

  /** Creates a znode through any member that serves, and waits until all members have it. */
  void create(String path) {
    Request request =
        new Request.Create(
            OpCode.CREATE, path, new byte[0], Acl.OPEN, CreateMode.PERSISTENT.flag(), 0);
    await(
        "a write reaches all members",
        RECOVERY_MS,
        () -> {
          if (isAvailable(members) && members.stream().allMatch(member -> has(member, path))) {
            return true;
          }
          if (members.stream().noneMatch(member -> has(member, path))) {
            members.stream()
                .filter(Simulation::isServing)
                .findFirst()
                .map(Member::host)
                .ifPresent(host -> host.run(() -> host.submit(request)));
          }
          return false;
        },
        this::roles);
  }

  /** Whether the member runs, and has the znode in its tree. */
  static boolean has(Member member, String path) {
    SimulatedHost host = member.host();
    return host != null && host.replica().state().stat(path) != null;
  }

  void await(String guarantee, long withinMs, BooleanSupplier isKept, Supplier<String> details) {
    long deadlineUs = scheduler.nowUs() + withinMs * Scheduler.MS;
    long dataUs = 0;
    while (!isKept.getAsBoolean()) {
      if (scheduler.nowUs() >= deadlineUs + Math.min(dataUs, RECOVERY_MS * Scheduler.MS)) {
        if (!LaterListStep.take(ensemble)) {
          throw new Violation(guarantee, "withinMs=" + withinMs + " " + details.get());
        }
        deadlineUs = scheduler.nowUs() + withinMs * Scheduler.MS;
      }
      dataUs += step();
    }
  }

  /** Lets time pass, and returns how much of it a slow link has needed for a synchronisation. */
  private long step() {
    List<Member> learners = members.stream().filter(Simulation::isSynchronising).toList();
    ToLongFunction<Member> transmissionUs = member -> network.transmissionUs(member.index());
    long beforeUs = learners.stream().mapToLong(transmissionUs).sum();
    scheduler.advance(STEP_MS * Scheduler.MS);
    long neededUs = learners.stream().mapToLong(transmissionUs).sum() - beforeUs;
    return Math.min(neededUs, STEP_MS * Scheduler.MS);
  }

  /** Whether one of these members leads, and all others serve clients. */
  boolean isAvailable(List<Member> some) {
    int leaders = 0;
    for (Member member : some) {
      if (isLeading(member)) {
        leaders++;
      } else if (!isServing(member)) {
        return false;
      }
    }
    return leaders == 1;
  }

  static boolean isLeading(Member member) {
    SimulatedHost host = member.host();
    return host != null && host.isLeading();
  }

  static boolean isServing(Member member) {
    SimulatedHost host = member.host();
    return host != null && host.isServing();
  }

  private static boolean isSynchronising(Member member) {
    SimulatedHost host = member.host();
    if (host == null || host.isServing()) {
      return false;
    }
    RoleView.Kind role = host.replica().role().role();
    return role == RoleView.Kind.FOLLOWING || role == RoleView.Kind.OBSERVING;
  }

  String roles() {
    return members.stream().map(Simulation::role).collect(Collectors.joining(", "));
  }

  private static String role(Member member) {
    SimulatedHost host = member.host();
    if (host == null) {
      return member.sid() + ": down";
    }
    long applied = host.replica().state().lastAppliedZxid();
    return member.sid()
        + ": "
        + host.replica().role()
        + " applied="
        + hex(applied)
        + " timeoutMs="
        + host.replica().leaderTimeoutMs();
  }

  // --- for tests

  Member member(int index) {
    return members.get(index % members.size());
  }

  List<SimulatedClient> clients() {
    return clients;
  }

  List<Member> members() {
    return members;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  Invariants invariants() {
    return invariants;
  }
}
