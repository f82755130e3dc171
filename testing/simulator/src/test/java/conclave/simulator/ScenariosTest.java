package conclave.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.consensus.Membership;
import conclave.protocol.Acl;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.replica.Serving;
import conclave.simulator.Fault.CrashKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Bugs of ZooKeeper, and situations that have caused bugs here. ZK-n is ZOOKEEPER-n. Clients send
 * requests meanwhile, and all guarantees are checked.
 */
class ScenariosTest {
  private static final long SECOND = 1_000;

  /** Three voters under constant load, without random faults. */
  private static Options options() {
    return Options.plain(7, 20 * SECOND)
        .withMembers(3, 0)
        .withLoad(6, 100, 4)
        .withHistory(1000, 500)
        .withoutFaults();
  }

  /** ZK-2845, ZK-1653: other members have led meanwhile. */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void uncommittedTransactionsOfAnIsolatedLeaderAreTruncated(long seed) {
    Script script = new Script(seed, options());
    int old = script.leader();
    script.cutOff(old, 30 * SECOND);
    script.pass(20 * SECOND);
    assertThat(script.leader()).isNotEqualTo(old);
    script.pass(15 * SECOND);
    script.end();
  }

  /**
   * ZK-1675: an isolated leader doesn't know yet that there is another one. Clients send syncs to
   * both.
   */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {4, 5, 6})
  void aLeaderWithoutAQuorumAnswersNoSync(long seed) {
    Script script = new Script(seed, options().withLoad(10, 50, 4));
    for (int round = 0; round < 3; round++) {
      script.cutOff(script.leader(), 12 * SECOND);
      script.pass(25 * SECOND);
    }
    script.end();
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {2, 4, 6, 8, 10, 12, 14, 17, 20, 24, 28, 33, 39, 46})
  void aFollowerCrashesDuringADiff(int effects) {
    Script script = new Script(effects, options());
    crashDuringSynchronisation(script, effects);
  }

  /** ZK-3642, ZK-4541: the same with a snapshot. */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {2, 5, 8, 10, 12, 14, 16, 18, 20, 23, 27, 32, 40})
  void aFollowerCrashesDuringASnapshot(int effects) {
    Script script = new Script(effects, options().withHistory(40, 3));
    crashDuringSynchronisation(script, effects);
  }

  private static void crashDuringSynchronisation(Script script, int effects) {
    int follower = script.follower();
    script.now(new Fault.Crash(follower, CrashKind.POWER_CUT, 0, 3 * SECOND));
    script.pass(3 * SECOND + 1);
    script.now(new Fault.Crash(follower, CrashKind.POWER_CUT, effects, 100));
    script.pass(2 * SECOND);
    int leader = script.leader();
    script.now(new Fault.Crash(leader, CrashKind.POWER_CUT, 0, 4 * SECOND));
    script.pass(8 * SECOND);
    script.end();
  }

  /** ZK-4882, ZK-3701: a call to the disk fails. The follower exits, and restarts with all data. */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void theDiskOfAFollowerFails(int call) {
    Script script = new Script(call, options().withHistory(40, 20));
    int follower = script.follower();
    script.now(new Fault.DiskError(follower, call));
    script.pass(5 * SECOND);
    script.now(new Fault.Crash(follower, CrashKind.KILL, 0, 100));
    script.pass(5 * SECOND);
    script.end();
  }

  /** ZK-3701: the leader steps down, and no write is lost. */
  @Test
  void theDiskOfTheLeaderIsFull() {
    Script script = new Script(8, options());
    int old = script.leader();
    script.now(new Fault.FullDisk(old, 10 * SECOND));
    script.pass(8 * SECOND);
    assertThat(script.leader()).isNotEqualTo(old);
    script.pass(5 * SECOND);
    script.end();
  }

  /** ZK-5094, ZK-4837: the power fails at each call to the disk during a truncation. */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 10, 12})
  void aTruncationIsInterrupted(int call) {
    Script script = new Script(9, options().withHistory(40, 20));
    int old = script.leader();
    script.cutOff(old, 20 * SECOND);
    script.pass(19 * SECOND);
    script.now(new Fault.DiskCrash(old, call, call % 2 == 0, 200));
    script.pass(10 * SECOND);
    script.end();
  }

  /** ZK-2355, ZK-2926, ZK-3144: the sessions end while a member is down. */
  @Test
  void ephemeralsOfExpiredSessionsAreDeletedOnAllMembers() {
    Script script = new Script(10, options().withHistory(20, 5));
    int follower = script.follower();
    script.now(new Fault.Crash(follower, CrashKind.POWER_CUT, 0, 12 * SECOND));
    script.simulation.clients().subList(0, 3).forEach(SimulatedClient::vanish);
    script.pass(40 * SECOND);
    script.end();
  }

  /** ZK-3531, ZK-4074: a learner receives its snapshot slowly. */
  @Test
  void aSlowLearnerDoesNotDelayTheOthers() {
    Script script = new Script(11, options().withHistory(20, 3));
    int leader = script.leader();
    int follower = script.follower();
    script.now(new Fault.Crash(follower, CrashKind.POWER_CUT, 0, 3 * SECOND));
    script.pass(2 * SECOND);
    script.now(new Fault.Slow(leader, follower, 300, 60 * SECOND));
    long before = script.committed();
    script.pass(15 * SECOND);
    assertThat(script.leader()).isEqualTo(leader);
    assertThat(script.committed() - before).isGreaterThan(100);
    script.end();
  }

  /** The pause is longer than syncLimit. */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {12, 13})
  void aPausedLeaderStepsDown(long seed) {
    Script script = new Script(seed, options());
    int old = script.leader();
    script.now(new Fault.Pause(old, 25 * SECOND));
    script.pass(20 * SECOND);
    script.pass(10 * SECOND);
    script.end();
  }

  @Test
  void allMembersLosePowerRepeatedly() {
    Script script = new Script(14, options().withHistory(40, 20));
    for (int i = 0; i < 6; i++) {
      script.now(new Fault.Blackout(CrashKind.POWER_CUT, 200));
      script.pass(4 * SECOND);
    }
    script.end();
  }

  /**
   * Two of three voters are left. One crashes when they have just agreed on a leader, and restarts
   * at once. The other one must not wait for it until initLimit.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCrashDuringAnElectionDoesNotDelayTheNext(boolean leaderEnds) {
    Script script = new Script(42, options());
    script.now(new Fault.Crash(script.follower(), CrashKind.KILL, 0, 60 * SECOND));
    script.now(new Fault.Crash(script.leader(), CrashKind.KILL, 0, 500));
    int elected = script.elected();
    int other =
        script.simulation.members().stream()
            .filter(member -> member.isUp() && member.index() != elected)
            .findFirst()
            .orElseThrow()
            .index();
    script.now(new Fault.Crash(leaderEnds ? elected : other, CrashKind.KILL, 0, 500));
    script.pass(4 * SECOND);
    script.leader();
    script.end();
  }

  @Test
  @Tag("full")
  void sessionIdsAreUniqueAfterTheCalendarIsSetBack() {
    Script script = new Script(15, options());
    for (int i = 0; i < 3; i++) {
      for (Member member : script.simulation.members()) {
        script.now(new Fault.ClockJump(member.index(), -50 * SECOND));
      }
      script.now(new Fault.Blackout(CrashKind.KILL, 100));
      script.pass(15 * SECOND);
    }
    script.end();
  }

  /** Until then, it has no vote. */
  @Test
  @Tag("full")
  void aDamagedMemberIsResynchronised() {
    Script script = new Script(16, options().withHistory(40, 20));
    int follower = script.follower();
    for (int i = 1; i <= 4; i++) {
      script.now(new Fault.Damage(follower, 7919L * i, 0x10, 500));
      script.pass(8 * SECOND);
      assertThat(script.simulation.member(follower).state().isComplete)
          .as("after damage %d", i)
          .isTrue();
    }
    script.end();
  }

  /** No member has to be resynchronised. */
  @Test
  @Tag("full")
  void renamedFilesOnAllMembersAreNoLoss() {
    Script script = new Script(19, options().withHistory(40, 20));
    for (int i = 0; i < 12; i++) {
      script.now(new Fault.RenameFile(0b111, 104_729L * i, 500));
      script.pass(8 * SECOND);
      assertThat(script.simulation.members()).allMatch(member -> member.state().isComplete);
      script.leader();
    }
    script.end();
  }

  /** The three intact members elect a leader, which resynchronises the other two. */
  @Test
  @Tag("full")
  void twoOfFiveAreDamagedAtOnce() {
    Script script = new Script(20, options().withMembers(5, 0).withHistory(40, 20));
    for (int i = 1; i <= 4; i++) {
      int leader = script.leader();
      script.now(new Fault.Damage(leader, 7919L * i, 0x10, 500));
      script.now(new Fault.Damage((leader + 1) % 5, 104_729L * i, 0x10, 500));
      // A member that has lost its accepted epoch waits for initLimit first.
      script.pass(25 * SECOND);
      assertThat(script.simulation.members())
          .as("after damage %d", i)
          .allMatch(member -> member.state().isComplete);
    }
    script.end();
  }

  /**
   * A client asks a paused member to close its session, and continues the session at another
   * member. When the first member runs again, the session must continue.
   */
  @Test
  void aLateCloseSessionDoesNotEndTheSession() {
    Script script = new Script(18, options());
    int before = script.follower();
    int after = (script.leader() + 2) % 3;
    List<Integer> servers = new ArrayList<>(List.of(before));
    SimulatedClient client = script.simulation.client(2000, servers, 1, 1);
    client.start();
    client.rest();
    client.want(new Request.Create(OpCode.CREATE, "/s", new byte[0], Acl.OPEN, 0, 0));
    script.pass(2 * SECOND);
    assertThat(client.answeredWrites()).isEqualTo(1);
    script.now(new Fault.Pause(before, 4 * SECOND));
    client.want(new Request.CloseSession());
    script.pass(100);
    servers.set(0, after);
    client.want(new Request.SetData("/s", new byte[1], -1));
    client.breakConnection();
    script.pass(2 * SECOND);
    assertThat(client.answeredWrites()).isEqualTo(2);
    script.pass(4 * SECOND);
    assertThat(client.isConnected()).isTrue();
    client.want(new Request.SetData("/s", new byte[2], -1));
    script.pass(SECOND);
    assertThat(client.answeredWrites()).isEqualTo(3);
    client.vanish();
    script.end();
  }

  @Test
  void aLeaderThatServesNoClientsShowsItsEpoch() {
    Script script = new Script(19, options().with(o -> o.leaderServes = false));
    SimulatedHost leader = Objects.requireNonNull(script.simulation.member(script.leader()).host());
    assertThat(leader.replica().role().serving()).isEqualTo(Serving.NONE);
    assertThat(leader.replica().role().epoch())
        .isEqualTo(Objects.requireNonNull(leader.replica().leading()).epoch());
    script.end();
  }

  /** ZK-3600: followers learn late of commits. */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {20, 21})
  void aSyncShowsWritesOfOtherClients(long seed) {
    Script script = new Script(seed, options().withLoad(10, 50, 8));
    int leader = script.leader();
    for (int i = 0; i < 6; i++) {
      script.now(new Fault.Slow(leader, (leader + 1) % 3, 800, 2 * SECOND));
      script.now(new Fault.OneWay(leader, (leader + 2) % 3, 500));
      script.pass(3 * SECOND);
    }
    script.end();
  }

  /**
   * ZK-3104, ZK-4394, ZK-4685: proposals and commits pile up behind the synchronisation of a
   * learner. NEWLEADER follows all of them, commits may concern held proposals, and an
   * acknowledgement may precede UPTODATE.
   */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {300, 700, 1_500, 4_000})
  void writesContinueDuringASlowSynchronisation(int bytesPerSecond) {
    for (int window : new int[] {3, 500}) {
      Script script =
          new Script(bytesPerSecond, options().withLoad(8, 40, 8).withHistory(60, window));
      int leader = script.leader();
      int follower = script.follower();
      script.now(new Fault.Crash(follower, CrashKind.POWER_CUT, 0, 3 * SECOND));
      script.pass(2 * SECOND);
      script.now(new Fault.Slow(leader, follower, bytesPerSecond, 20 * SECOND));
      long before = script.committed();
      script.pass(25 * SECOND);
      assertThat(script.leader()).isEqualTo(leader);
      assertThat(script.committed() - before).isGreaterThan(500);
      script.end();
    }
  }

  /**
   * ZK-4925: a member was synchronised with several packets, and then leads. It must have all
   * transactions in memory.
   */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {22, 23, 24})
  void aSynchronisedLearnerSynchronisesOthers(long seed) {
    Script script = new Script(seed, options().withLoad(8, 40, 8));
    int leader = script.leader();
    int learner = (leader + 1) % 3;
    int other = (leader + 2) % 3;
    script.now(new Fault.Crash(learner, CrashKind.KILL, 0, SECOND));
    script.pass(3 * SECOND);
    script.now(new Fault.Crash(other, CrashKind.KILL, 0, 6 * SECOND));
    script.pass(4 * SECOND);
    // Only the other two are left, so the synchronised one leads, and synchronises the third.
    script.now(new Fault.Crash(leader, CrashKind.KILL, 0, 20 * SECOND));
    script.pass(6 * SECOND);
    assertThat(script.leader()).isNotEqualTo(leader);
    script.pass(20 * SECOND);
    script.end();
  }

  /** ZK-4352: the leader has no transactions in memory, and the learner has lost its disk. */
  @Test
  void aRestartedLeaderSendsASnapshotToAnEmptyLearner() {
    Script script = new Script(25, options().withHistory(30, 10));
    int follower = script.follower();
    script.now(new Fault.Damage(follower, 7919, 0x10, 4 * SECOND));
    script.now(new Fault.Crash((script.leader() + 2) % 3, CrashKind.KILL, 0, 200));
    script.pass(SECOND);
    script.now(new Fault.Crash(script.leader(), CrashKind.KILL, 0, 200));
    script.pass(15 * SECOND);
    assertThat(script.simulation.member(follower).state().isComplete).isTrue();
    script.end();
  }

  /**
   * ZK-2846: an isolated leader has proposals in flight. Later it leads again, and synchronises a
   * learner from its log.
   */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {26, 27})
  void uncommittedTransactionsAreInNoDiff(long seed) {
    Script script = new Script(seed, options().withLoad(8, 40, 8).withHistory(400, 3));
    int old = script.leader();
    int learner = (old + 1) % 3;
    script.cutOff(old, 12 * SECOND);
    script.pass(20 * SECOND);
    assertThat(script.leader()).isNotEqualTo(old);
    script.now(new Fault.Crash(learner, CrashKind.KILL, 0, 5 * SECOND));
    script.pass(3 * SECOND);
    script.now(new Fault.Crash((old + 2) % 3, CrashKind.KILL, 0, SECOND));
    script.pass(20 * SECOND);
    script.end();
  }

  /** ZK-1277. */
  @Test
  @Tag("full")
  void epochsEndWhenTheirZxidsAreUsedUp() {
    Options options = options();
    Script script = new Script(28, options.with(o -> o.zxidsPerEpoch = 60));
    long first = script.committed() >>> 32;
    script.pass(20 * SECOND);
    assertThat((script.committed() >>> 32) - first).isGreaterThan(5);
    script.end();
  }

  /** ZK-3526: afterwards, it is a normal follower. */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {29, 30})
  void aMemberWithoutALeaderServesReadOnlyClients(long seed) {
    Options options = options().withLoad(9, 100, 4);
    Script script = new Script(seed, options.with(o -> o.readOnlyMode = true));
    int alone = script.follower();
    for (int i = 1; i <= 2; i++) {
      script.now(new Fault.Crash((alone + i) % 3, CrashKind.KILL, 0, 20 * SECOND));
    }
    script.pass(15 * SECOND);
    SimulatedHost host = Objects.requireNonNull(script.simulation.member(alone).host());
    assertThat(host.replica().role().serving()).isEqualTo(Serving.READ_ONLY);
    assertThat(script.simulation.clients()).anyMatch(SimulatedClient::isReadOnly);
    script.pass(15 * SECOND);
    assertThat(script.simulation.clients()).noneMatch(SimulatedClient::isReadOnly);
    script.end();
  }

  /** With syncEnabled=false. */
  @Test
  void anObserverWithoutALogIsSynchronisedAfterEachStart() {
    Options options = options().withMembers(3, 1);
    Script script = new Script(31, options.with(o -> o.observersLog = false));
    for (int i = 0; i < 4; i++) {
      script.now(new Fault.Crash(3, CrashKind.POWER_CUT, 0, 300));
      script.pass(3 * SECOND);
      assertThat(script.simulation.member(3).isLogging()).isFalse();
      SimulatedHost host = Objects.requireNonNull(script.simulation.member(3).host());
      assertThat(host.replica().role().serving()).isEqualTo(Serving.ALL);
    }
    script.end();
  }

  /** Followers, observers and leaders crash. */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {34, 35, 36, 37})
  void observersFollowFollowers(long seed) {
    Options options = options().withMembers(3, 2).withLoad(10, 60, 4).withHistory(60, 20);
    Script script = new Script(seed, options.with(o -> o.observerMasters = true));
    for (int i = 0; i < 4; i++) {
      int host = hostOf(script, 3);
      assertThat(host).isNotEqualTo(script.leader()).isLessThan(3);
      script.now(new Fault.Crash(host, CrashKind.KILL, 0, SECOND));
      script.pass(2 * SECOND);
      script.now(new Fault.Crash(4, CrashKind.POWER_CUT, 0, SECOND));
      script.pass(6 * SECOND);
      script.now(new Fault.Crash(script.leader(), CrashKind.KILL, 0, SECOND));
      script.pass(10 * SECOND);
    }
    script.end();
  }

  private static int hostOf(Script script, int observer) {
    SimulatedHost host = Objects.requireNonNull(script.simulation.member(observer).host());
    return (int) host.replica().role().leader() - 1;
  }

  /** Among them ephemerals, which local sessions can't create. */
  @ParameterizedTest
  @EnumSource(names = {"LOCAL", "UPGRADED"})
  @Tag("full")
  void localSessionsSendAllKindsOfRequests(Options.Sessions sessions) {
    Options options = options().withLoad(9, 50, 8);
    Script script = new Script(32, options.with(o -> o.sessions = sessions));
    script.now(new Fault.Crash(script.follower(), CrashKind.KILL, 0, SECOND));
    script.pass(20 * SECOND);
    script.end();
  }

  /** The leader changes several times. */
  @Test
  @Tag("full")
  void persistentWatchesMissNoChange() {
    Options options = options().withLoad(8, 60, 4);
    Script script = new Script(33, options.with(o -> o.persistentWatches = true));
    for (int i = 0; i < 3; i++) {
      script.now(new Fault.Crash(script.leader(), CrashKind.KILL, 0, SECOND));
      script.pass(6 * SECOND);
    }
    script.end();
  }

  @Test
  void aMinorityCommitsNothing() {
    Script script = new Script(17, options());
    int leader = script.leader();
    for (int i = 1; i <= 2; i++) {
      script.now(new Fault.Crash((leader + i) % 3, CrashKind.KILL, 0, 30 * SECOND));
    }
    script.pass(SECOND);
    long before = script.committed();
    script.pass(25 * SECOND);
    assertThat(script.committed()).isEqualTo(before);
    assertThat(Objects.requireNonNull(script.simulation.member(leader).host()).replica().leading())
        .isNull();
    script.end();
  }

  /**
   * Without heartbeats, an isolated member answers pings until it disconnects from its leader,
   * while the leader expires the session. If the bound changes, correct
   * docs/internals/decisions/sessions.md.
   */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {41, 42, 43, 44, 45, 46})
  void aClientOfAnIsolatedMemberIsWrongForSyncLimitAtMost(long seed) {
    Options options = options().with(copy -> copy.leaderTimeoutMs = 0);
    Script script = new Script(seed, options);
    Scheduler scheduler = script.simulation.scheduler();
    int follower = script.follower();
    SimulatedClient client = script.simulation.client(2_000, List.of(follower), 1_000, 1);
    client.start();
    client.rest();
    script.pass(12 * SECOND);
    long session = client.sessionId();
    int timeoutMs = client.timeoutMs();
    script.cutOff(follower, 90 * SECOND);
    while (script.simulation.invariants().log().model().sessions().containsKey(session)) {
      script.pass(1);
    }
    long expiredUs = scheduler.nowUs();
    long limitMs = (long) options.syncLimitTicks * options.tickTimeMs;
    script.pass(limitMs);
    long wrongMs = (client.certainUntilUs() - expiredUs) / Scheduler.MS;
    assertThat(wrongMs)
        .isPositive()
        .isLessThan(limitMs + options.tickTimeMs / 2 + timeoutMs / 6 + 100);
    client.vanish();
    script.end();
  }

  /**
   * A power cut can leave the file of a pending configuration. No member has its transaction, but
   * all have later ones.
   */
  @Test
  void anAbandonedConfigurationIsIgnored() {
    Script script = new Script(1, options().withReconfigs());
    Membership before = script.simulation.invariants().quorums().configuration();
    Membership other = Membership.parse("server.1=a:1:2\nserver.3=c:1:2\nversion=100000002");
    assertThat(script.committed()).isGreaterThan(other.version());
    for (Member member : script.simulation.members()) {
      script.now(new Fault.Crash(member.index(), CrashKind.POWER_CUT, 0, 2 * SECOND));
      member.nextConfiguration(other);
    }
    script.pass(10 * SECOND);
    script.leader();
    assertThat(script.simulation.invariants().quorums().configuration().text())
        .isEqualTo(before.text());
    script.end();
  }

  /** If the member forgot it and then led, a quorum of the old configuration alone would commit. */
  @Test
  @Tag("full")
  void aRestartKeepsAPendingConfiguration() {
    Script script = new Script(2, options().withMembers(5, 0).withReconfigs());
    Membership before = script.simulation.invariants().quorums().configuration();
    int leader = script.leader();
    int gone = (leader + 1) % 5;
    Member follower = script.simulation.members().get((leader + 2) % 5);
    int staying = 1 << leader | 1 << gone;
    script.now(new Fault.Reconfig(staying, 31 & ~staying, true));
    while (script.simulation.members().get(leader).nextConfiguration() == null) {
      script.simulation.scheduler().runUntil(script.simulation.scheduler().nowUs() + 20);
    }
    script.cutOff(gone, 10 * SECOND);
    script.pass(SECOND / 2);
    Membership pending = follower.nextConfiguration();
    assertThat(pending).isNotNull();
    script.now(new Fault.Crash(follower.index(), CrashKind.KILL, 0, SECOND / 2));
    script.pass(3 * SECOND);
    assertThat(script.leader()).isEqualTo(leader);
    assertThat(script.simulation.invariants().quorums().configuration()).isEqualTo(before);
    assertThat(follower.nextConfiguration()).isEqualTo(pending);
    script.pass(20 * SECOND);
    script.end();
  }
}
