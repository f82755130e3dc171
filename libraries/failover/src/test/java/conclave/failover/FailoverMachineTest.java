package conclave.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each rule of the machine with a sequence of inputs. */
class FailoverMachineTest {
  private static final int TIMEOUT_MS = 6_000;
  private static final long SESSION = 0x51;
  private static final String ME = "me 10.0.0.1:1 10.0.0.1:2 i1 boot1/place1";
  private static final String OTHER = "other 10.0.0.2:1 10.0.0.2:2";

  private FailoverMachine machine = machine(false, -1, 0);
  private final List<Action> actions = new ArrayList<>();
  private long nowMs;

  private static FailoverMachine machine(boolean follows, long failBackMs, long joinDelayMs) {
    return machine(follows, false, failBackMs, joinDelayMs);
  }

  private static FailoverMachine machine(
      boolean follows, boolean reportsRole, long failBackMs, long joinDelayMs) {
    Roster roster =
        new Roster(
            Identity.parse(ME),
            List.of(Identity.parse(OTHER), Identity.parse("third 10.0.0.3:1 10.0.0.3:2")),
            Set.of("other"));
    return new FailoverMachine(
        new MachineOptions(
            roster, 1_000, 5_000, joinDelayMs, follows, reportsRole, failBackMs, 0, 20_000, 0));
  }

  // --- becoming active

  @Test
  void aNodeTakesTheLockAndWritesTheBreadcrumbBeforeBecomingActive() {
    health(HealthState.SERVICE_HEALTHY);
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_STANDBY);
    assertThat(actions).hasSize(1);
    hookDone();
    assertThat(actions).containsExactly(new Action.OpenSession(1));
    connected(1);
    assertThat(actions).containsExactly(new Action.ReadLock(1, true));
    tell(new Input.LockSeen(1, null));
    assertThat(actions).containsExactly(new Action.CreateLock(1));
    tell(new Input.LockCreated(1, 0x100));
    assertThat(actions).containsExactly(new Action.ReadBreadcrumb(1));
    tell(new Input.BreadcrumbSeen(1, null));
    assertThat(actions).containsExactly(new Action.WriteBreadcrumb(1, -1));
    tell(new Input.BreadcrumbWritten(1, 0));
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_ACTIVE);
    assertThat(hook().context()).isEqualTo(new HookContext(0x100, 0, ME));
    assertThat(machine.elector()).isEqualTo(ElectorState.STANDBY);
    hookDone();
    assertThat(machine.elector()).isEqualTo(ElectorState.ACTIVE);
    assertThat(machine.token()).isEqualTo(0x100);
    assertThat(machine.active()).isEqualTo(ME);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ME,
        "me 10.0.0.1:1 10.0.0.1:2 earlier boot1/place1",
        "me 10.0.0.1:1 10.0.0.1:2 before-a-reboot boot0/place1",
        "me 10.0.0.1:1 10.0.0.1:2"
      })
  void aBreadcrumbOfThisNodeNeedsNoFencing(String breadcrumb) {
    holdLock();
    tell(new Input.BreadcrumbSeen(1, new Znode(7, 3, 0, breadcrumb)));
    assertThat(actions).containsExactly(new Action.WriteBreadcrumb(1, 3));
  }

  /** An equal node name doesn't prove that this node wrote the breadcrumb. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "me 10.0.0.1:1 10.0.0.1:2 i2 boot2/place2",
        "me 10.0.0.2:1 10.0.0.2:2 i2 boot2/place2",
        "me 10.0.0.2:1 10.0.0.2:2",
        "me 10.9.9.9:1 10.0.0.1:2 i1 boot1/place1"
      })
  void theWriterOfABreadcrumbWithTheSameNodeNameIsFenced(String breadcrumb) {
    holdLock();
    tell(new Input.BreadcrumbSeen(1, new Znode(7, 3, 0, breadcrumb)));
    assertThat(actions).hasOnlyElementsOfType(Action.Fence.class).hasSize(1);
  }

  @Test
  void theNodeInTheBreadcrumbIsFencedBeforeBecomeActive() {
    holdLock();
    tell(new Input.BreadcrumbSeen(1, new Znode(7, 3, 0, OTHER)));
    Action.Fence fence = (Action.Fence) actions.get(0);
    assertThat(actions).hasSize(1);
    assertThat(fence.old()).isEqualTo(OTHER);
    assertThat(fence.token()).isEqualTo(0x100);
    tell(new Input.FencingEnded(fence.id(), true, ""));
    assertThat(actions).containsExactly(new Action.WriteBreadcrumb(1, 3));
  }

  @Test
  void failedFencingReleasesTheLockForAPause() {
    holdLock();
    tell(new Input.BreadcrumbSeen(1, new Znode(7, 3, 0, OTHER)));
    tell(new Input.FencingEnded(((Action.Fence) actions.get(0)).id(), false, "no"));
    assertThat(actions).containsExactly(new Action.CloseSession(1));
    passUntil(nowMs + 999);
    assertThat(actions).isEmpty();
    passUntil(nowMs + 1);
    assertThat(actions).containsExactly(new Action.OpenSession(2));
  }

  @Test
  void pausesGrowWhileFencingFails() {
    holdLock();
    List<Long> pausesMs = new ArrayList<>();
    for (int session = 1; session <= 6; session++) {
      tell(new Input.BreadcrumbSeen(session, new Znode(7, 3, 0, OTHER)));
      tell(new Input.FencingEnded(((Action.Fence) actions.get(0)).id(), false, "no"));
      long gaveUpMs = nowMs;
      while (actions.stream().noneMatch(action -> action instanceof Action.OpenSession)) {
        passUntil(machine.wakeAtMs());
      }
      pausesMs.add(nowMs - gaveUpMs);
      connected(session + 1);
      tell(new Input.LockSeen(session + 1, null));
      tell(new Input.LockCreated(session + 1, 0x100 + session));
    }
    assertThat(pausesMs).containsExactly(1_000L, 2_000L, 4_000L, 5_000L, 5_000L, 5_000L);
  }

  @Test
  void pausesGrowWhileTheEnsembleRefusesRequests() {
    join();
    tell(new Input.LockSeen(1, null));
    List<Long> pausesMs = new ArrayList<>();
    for (int attempt = 0; attempt < 5; attempt++) {
      tell(new Input.OperationFailed(1, "throttled", false));
      long refusedMs = nowMs;
      passUntil(machine.wakeAtMs());
      pausesMs.add(nowMs - refusedMs);
      assertThat(actions).containsExactly(new Action.ReadLock(1, true));
    }
    assertThat(pausesMs).containsExactly(100L, 200L, 400L, 600L, 600L);
  }

  @Test
  void aBreadcrumbThatHasChangedIsReadAgain() {
    holdLock();
    tell(new Input.BreadcrumbSeen(1, null));
    tell(new Input.BreadcrumbRefused(1));
    passUntil(nowMs + 100);
    assertThat(actions).containsExactly(new Action.ReadBreadcrumb(1));
    tell(new Input.BreadcrumbSeen(1, new Znode(7, 0, 0, OTHER)));
    assertThat(actions.get(0)).isInstanceOf(Action.Fence.class);
  }

  @Test
  void aFailedBecomeActiveReleasesTheLockAndKeepsTheBreadcrumb() {
    holdLock();
    writeBreadcrumb();
    endHook(Ending.FAILED);
    assertThat(actions).contains(new Action.CloseSession(1));
    assertThat(actions).noneMatch(action -> action instanceof Action.DeleteBreadcrumb);
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_STANDBY);
    hookDone();
    passUntil(nowMs + 4_999);
    assertThat(actions).isEmpty();
    passUntil(nowMs + 1);
    assertThat(actions).containsExactly(new Action.OpenSession(2));
  }

  // --- standby

  @Test
  void aStandbyTakesTheLockWhenItIsDeleted() {
    join();
    tell(new Input.LockSeen(1, new Znode(0x90, 0, 0x77, OTHER)));
    assertThat(actions).isEmpty();
    assertThat(machine.elector()).isEqualTo(ElectorState.STANDBY);
    assertThat(machine.active()).isEqualTo(OTHER);
    tell(new Input.LockChanged(1));
    assertThat(actions).containsExactly(new Action.ReadLock(1, true));
    tell(new Input.LockSeen(1, null));
    assertThat(actions).containsExactly(new Action.CreateLock(1));
    tell(new Input.LockExists(1));
    assertThat(actions).containsExactly(new Action.ReadLock(1, true));
  }

  @Test
  void aLessPreferredNodeDelaysTakingAFreeLock() {
    machine = machine(false, -1, 500);
    join();
    tell(new Input.LockSeen(1, null));
    assertThat(actions).isEmpty();
    passUntil(nowMs + 499);
    assertThat(actions).isEmpty();
    passUntil(nowMs + 1);
    assertThat(actions).containsExactly(new Action.CreateLock(1));
  }

  @Test
  void aStandbyNodeFollowsEachNewActiveNodeOnce() {
    machine = machine(true, -1, 0);
    join();
    tell(new Input.LockSeen(1, new Znode(0x90, 0, 0x77, OTHER)));
    assertThat(hook().transition()).isEqualTo(Transition.FOLLOW);
    assertThat(hook().context().active()).isEqualTo(OTHER);
    hookDone();
    tell(new Input.LockChanged(1));
    tell(new Input.LockSeen(1, new Znode(0x91, 0, 0x78, OTHER)));
    assertThat(actions).isEmpty();
    tell(new Input.LockChanged(1));
    tell(new Input.LockSeen(1, new Znode(0x92, 0, 0x79, "third")));
    assertThat(hook().context().active()).isEqualTo("third");
    endHook(Ending.FAILED);
    passUntil(nowMs + 1_000);
    assertThat(hook().transition()).as("repeated after a failure").isEqualTo(Transition.FOLLOW);
  }

  @Test
  void thePreferredNodeFailsBackAfterTheConfiguredTime() {
    machine = machine(false, 30_000, 0);
    join();
    tell(new Input.LockSeen(1, new Znode(0x90, 0, 0x77, OTHER)));
    passWatching(29_000, new Znode(0x90, 0, 0x77, OTHER));
    assertThat(actions).doesNotContain(new Action.FailBack());
    passWatching(2_000, new Znode(0x90, 0, 0x77, OTHER));
    assertThat(actions).contains(new Action.FailBack());
  }

  /** The follow hook contacts the old active's service, which may not respond for a long time. */
  @Test
  void aHangingFollowHookDoesNotDelayATakeover() {
    machine = machine(true, -1, 0);
    join();
    tell(new Input.LockSeen(1, new Znode(0x90, 0, 0x77, OTHER)));
    long follow = hook().id();
    assertThat(hook().transition()).isEqualTo(Transition.FOLLOW);
    tell(new Input.LockChanged(1));
    tell(new Input.LockSeen(1, null));
    tell(new Input.LockCreated(1, 0x100));
    assertThat(actions).contains(new Action.CancelHook(follow));
    tell(new Input.HookEnded(follow, Ending.CANCELLED, ""));
    tell(new Input.BreadcrumbSeen(1, null));
    tell(new Input.BreadcrumbWritten(1, 0));
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_ACTIVE);
  }

  @Test
  void aHangingFollowHookDoesNotDelayAStandDownRequest() {
    machine = machine(true, -1, 0);
    becomeActive();
    tell(new Input.SessionLost(1, "expired"));
    hookDone();
    passUntil(nowMs + 1_000);
    connected(2);
    tell(new Input.LockSeen(2, new Znode(0x190, 0, 0x77, OTHER)));
    long follow = hook().id();
    assertThat(hook().transition()).isEqualTo(Transition.FOLLOW);
    tell(new Input.StandDown(9, 0x200, "third"));
    assertThat(actions).contains(new Action.CancelHook(follow));
  }

  /** If the old lock remained, no node could take it until the old session expires. */
  @Test
  void theLockOfAnEarlierControllerOfThisNodeIsDeleted() {
    join();
    tell(new Input.LockSeen(1, new Znode(0x90, 0, 0x77, ME.replace("i1", "earlier"))));
    assertThat(actions).containsExactly(new Action.DeleteLock(1, 0x90));
    tell(new Input.LockDeleted(1));
    assertThat(actions).containsExactly(new Action.ReadLock(1, true));
  }

  @Test
  void theLockOfAnotherNodeWithTheSameNameIsNotDeleted() {
    join();
    tell(new Input.LockSeen(1, new Znode(0x90, 0, 0x77, "me 10.0.0.2:1 10.0.0.2:2 i2 b2/p2")));
    assertThat(actions).isEmpty();
  }

  @Test
  void failBackBacksOffForANodeThatFailsOnlyWhileActive() {
    machine = machine(false, 30_000, 0);
    health(HealthState.SERVICE_HEALTHY);
    hookDone();
    List<Long> waitsMs = new ArrayList<>();
    for (int session = 1; session <= 6; session++) {
      Znode others = new Znode(0x90 + session, 0, 0x77, OTHER);
      connected(session);
      tell(new Input.LockSeen(session, others));
      long sinceMs = nowMs;
      while (!actions.contains(new Action.FailBack())) {
        passUntil(machine.wakeAtMs());
        if (actions.contains(new Action.ReadLock(session, false))) {
          tell(new Input.LockSeen(session, others));
        }
      }
      waitsMs.add((nowMs - sinceMs) / 30_000);
      tell(new Input.LockChanged(session));
      tell(new Input.LockSeen(session, null));
      tell(new Input.LockCreated(session, 0x1000 + session));
      tell(new Input.BreadcrumbSeen(session, null));
      tell(new Input.BreadcrumbWritten(session, 0));
      hook();
      hookDone();
      assertThat(machine.elector()).isEqualTo(ElectorState.ACTIVE);
      health(HealthState.SERVICE_UNHEALTHY);
      hook();
      hookDone();
      health(HealthState.SERVICE_HEALTHY);
      hook();
      hookDone();
    }
    assertThat(waitsMs).containsExactly(1L, 2L, 4L, 8L, 16L, 32L);
  }

  // --- paused

  @Test
  void whilePausedAnUnhealthyActiveNodeKeepsItsLock() {
    becomeActive();
    tell(new Input.Paused(true, "since noon"));
    assertThat(machine.pause()).isEqualTo("since noon");
    health(HealthState.SERVICE_NOT_RESPONDING);
    assertThat(actions).isEmpty();
    assertThat(machine.token()).isEqualTo(0x100);
    health(HealthState.SERVICE_HEALTHY);
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_ACTIVE);
    hookDone();
    health(HealthState.SERVICE_NOT_RESPONDING);
    tell(new Input.Paused(false, ""));
    assertThat(actions).contains(new Action.CloseSession(1));
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_STANDBY);
  }

  @Test
  void aControllerThatStopsWhilePausedLeavesItsServiceActive() {
    becomeActive();
    tell(new Input.Paused(true, ""));
    tell(new Input.Stop());
    assertThat(actions)
        .containsExactly(
            new Action.CloseSession(1),
            new Action.Exit(true, "Stopped. Failover is paused, so the service keeps its role."));
  }

  @Test
  void whilePausedAStandbyTakesAFreeLockOnlyOnRequest() {
    join();
    tell(new Input.LockSeen(1, new Znode(0x90, 0, 0x77, OTHER)));
    tell(new Input.Paused(true, ""));
    tell(new Input.LockChanged(1));
    tell(new Input.LockSeen(1, null));
    assertThat(actions).containsExactly(new Action.ReadBreadcrumb(1));
    tell(new Input.BreadcrumbSeen(1, new Znode(7, 3, 0, OTHER)));
    passUntil(nowMs + TIMEOUT_MS - 1);
    assertThat(actions).isEmpty();
    tell(new Input.Take(4, 30_000));
    assertThat(actions)
        .contains(new Action.Answer(4, true, "the node takes part in the election"))
        .contains(new Action.CreateLock(1));
  }

  /** getData sets no watch on a missing znode, so the standby has to poll. */
  @Test
  void aStandbyReadsAFreeLockOncePerSessionTimeoutWhilePaused() {
    machine = machine(true, -1, 0);
    join();
    tell(new Input.Paused(true, ""));
    tell(new Input.LockSeen(1, null));
    tell(new Input.BreadcrumbSeen(1, new Znode(7, 3, 0, OTHER)));
    passUntil(nowMs + TIMEOUT_MS);
    assertThat(actions).containsExactly(new Action.ReadLock(1, true));
    tell(new Input.LockSeen(1, new Znode(0x90, 0, 0x77, "third 10.0.0.3:1 10.0.0.3:2")));
    assertThat(hook().transition()).isEqualTo(Transition.FOLLOW);
  }

  /** Otherwise the last active node could also become active, without fencing this node. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aServiceThatIsPromotedByHandWhilePausedIsMadeStandby(boolean restarted) {
    if (restarted) {
      tell(new Input.Paused(true, ""));
      health(HealthState.SERVICE_HEALTHY);
      connected(1);
    } else {
      join();
      tell(new Input.Paused(true, ""));
    }
    tell(new Input.LockSeen(1, new Znode(0x90, 0, 0x77, OTHER)));
    assertThat(actions).isEmpty();
    reportTwice(ServiceState.ACTIVE);
    assertThat(actions).hasOnlyElementsOfType(Action.RunHook.class).hasSize(1);
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_STANDBY);
    hookDone();
    assertThat(machine.service()).isEqualTo(ServiceState.STANDBY);
  }

  @Test
  void theLastActiveNodeKeepsItsRoleWhilePaused() {
    becomeActive();
    tell(new Input.Paused(true, ""));
    tell(new Input.SessionLost(1, "expired"));
    reportTwice(ServiceState.ACTIVE);
    assertThat(actions).noneMatch(action -> action instanceof Action.RunHook);
  }

  /** Without reported roles, the controller doesn't notice a manual promotion. */
  @Test
  void aYieldWhilePausedMakesTheServiceStandbyAgain() {
    join();
    tell(new Input.LockSeen(1, new Znode(0x90, 0, 0x77, OTHER)));
    tell(new Input.Paused(true, ""));
    tell(new Input.Yield(9, "", 30_000));
    assertThat(actions).noneMatch(action -> action instanceof Action.Answer);
    assertThat(actions).anyMatch(action -> action instanceof Action.RunHook);
    hookDone();
    assertThat(actions).contains(new Action.Answer(9, true, "is standby"));
  }

  private void reportTwice(ServiceState role) {
    tell(new Input.Health(HealthState.SERVICE_HEALTHY, role, ""));
    tell(new Input.Health(HealthState.SERVICE_HEALTHY, role, ""));
  }

  // --- lost replies and outdated events

  @Test
  void aLockWithALostReplyIsRecognisedByItsSession() {
    join();
    tell(new Input.LockSeen(1, null));
    tell(new Input.OperationFailed(1, "connection lost", false));
    tell(new Input.SessionSuspended(1, Integer.MAX_VALUE));
    assertThat(machine.elector()).isEqualTo(ElectorState.NEUTRAL);
    passUntil(nowMs + 500);
    connected(1);
    assertThat(actions).containsExactly(new Action.ReadLock(1, true));
    tell(new Input.LockSeen(1, new Znode(0x100, 0, SESSION, ME)));
    assertThat(actions).containsExactly(new Action.ReadBreadcrumb(1));
  }

  @Test
  void eventsOfEarlierSessionsAreIgnored() {
    join();
    tell(new Input.SessionLost(1, "expired"));
    passUntil(nowMs + 100);
    assertThat(actions).containsExactly(new Action.OpenSession(2));
    tell(new Input.SessionConnected(1, SESSION, TIMEOUT_MS));
    tell(new Input.LockSeen(1, new Znode(0x100, 0, SESSION, ME)));
    assertThat(actions).isEmpty();
    assertThat(machine.elector()).isEqualTo(ElectorState.INIT);
  }

  @Test
  void aDisconnectedActiveNodeBecomesStandbyBeforeItsSessionEnds() {
    long heardMs = becomeActive();
    passUntil(heardMs + 1_000);
    assertThat(actions).as("checks its lock").containsExactly(new Action.ReadLock(1, false));
    tell(new Input.OperationFailed(1, "connection lost", false));
    tell(new Input.SessionSuspended(1, Integer.MAX_VALUE));
    assertThat(machine.elector()).isEqualTo(ElectorState.NEUTRAL);
    assertThat(machine.service()).isEqualTo(ServiceState.ACTIVE);
    passUntil(heardMs + 4_999);
    assertThat(actions).isEmpty();
    passUntil(heardMs + 5_000);
    assertThat(actions).contains(new Action.CloseSession(1));
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_STANDBY);
  }

  @Test
  void readsOfAServerThatWasCutOffDoNotDelayTheStandby() {
    long heardMs = becomeActive();
    tell(new Input.SessionSuspended(1, 2_000));
    passUntil(heardMs + 999);
    assertThat(machine.service()).isEqualTo(ServiceState.ACTIVE);
    passUntil(heardMs + 1_000);
    assertThat(actions).contains(new Action.CloseSession(1));
  }

  @Test
  void anActiveNodeThatReconnectsInTimeKeepsItsLock() {
    long heardMs = becomeActive();
    passUntil(heardMs + 500);
    tell(new Input.SessionSuspended(1, Integer.MAX_VALUE));
    passUntil(heardMs + 3_000);
    connected(1);
    assertThat(actions).containsExactly(new Action.ReadLock(1, false));
    tell(new Input.LockSeen(1, new Znode(0x100, 0, SESSION, ME)));
    assertThat(machine.elector()).isEqualTo(ElectorState.ACTIVE);
    assertThat(actions).isEmpty();
    passUntil(heardMs + 5_500);
    assertThat(machine.service()).isEqualTo(ServiceState.ACTIVE);
  }

  @Test
  void anActiveNodeBecomesStandbyWhenAnotherNodeHoldsTheLock() {
    becomeActive();
    tell(new Input.LockChanged(1));
    tell(new Input.LockSeen(1, new Znode(0x101, 0, 0x77, OTHER)));
    assertThat(actions).contains(new Action.CloseSession(1));
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_STANDBY);
  }

  @Test
  void afterAPauseTheExpiredLeaseIsHandledFirst() {
    holdLock();
    tell(new Input.BreadcrumbSeen(1, null));
    nowMs += 60_000;
    tell(new Input.BreadcrumbWritten(1, 0));
    assertThat(actions).contains(new Action.CloseSession(1));
    assertThat(actions).noneMatch(action -> action instanceof Action.RunHook);
  }

  @Test
  void aLostSessionCancelsBecomeActive() {
    holdLock();
    writeBreadcrumb();
    long id = hook().id();
    tell(new Input.SessionLost(1, "expired"));
    assertThat(actions).contains(new Action.CancelHook(id), new Action.CloseSession(1));
    tell(new Input.HookEnded(id, Ending.CANCELLED, ""));
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_STANDBY);
  }

  // --- health

  @Test
  void anUnhealthyActiveNodeReleasesTheLockAndKeepsTheBreadcrumb() {
    becomeActive();
    health(HealthState.SERVICE_NOT_RESPONDING);
    assertThat(actions).contains(new Action.CloseSession(1));
    assertThat(actions).noneMatch(action -> action instanceof Action.DeleteBreadcrumb);
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_STANDBY);
  }

  @Test
  void becomeStandbyIsRepeatedThreeTimesForAnUnhealthyService() {
    becomeActive();
    health(HealthState.SERVICE_UNHEALTHY);
    for (int i = 0; i < 2; i++) {
      endHook(Ending.FAILED);
      passUntil(nowMs + 60_000);
      assertThat(hook().transition()).isEqualTo(Transition.BECOME_STANDBY);
    }
    endHook(Ending.FAILED);
    passUntil(nowMs + 600_000);
    assertThat(actions).isEmpty();
    health(HealthState.SERVICE_HEALTHY);
    for (int i = 0; i < 10; i++) {
      endHook(Ending.FAILED);
      passUntil(nowMs + 30_000);
      assertThat(hook().transition()).isEqualTo(Transition.BECOME_STANDBY);
    }
  }

  @Test
  void anUnexpectedRoleIsBelievedAfterTwoReports() {
    becomeActive();
    tell(new Input.Health(HealthState.SERVICE_HEALTHY, ServiceState.STANDBY, ""));
    assertThat(machine.service()).isEqualTo(ServiceState.ACTIVE);
    tell(new Input.Health(HealthState.SERVICE_HEALTHY, ServiceState.STANDBY, ""));
    assertThat(actions).contains(new Action.CloseSession(1));
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_STANDBY);
  }

  /**
   * A restarted Redis server can be empty, and could take the lock before a standby that has the
   * data.
   */
  @Test
  void anActiveNodeWhoseServiceRestartedDelaysTakingAFreeLock() {
    becomeActive();
    health(HealthState.SERVICE_NOT_RESPONDING);
    hookDone();
    health(HealthState.SERVICE_HEALTHY);
    hookDone();
    assertThat(actions).containsExactly(new Action.OpenSession(2));
    connected(2);
    tell(new Input.LockSeen(2, null));
    assertThat(actions).isEmpty();
    passUntil(nowMs + TIMEOUT_MS - 1);
    assertThat(actions).isEmpty();
    passUntil(nowMs + 1);
    assertThat(actions).containsExactly(new Action.CreateLock(2));
  }

  @Test
  void theDelayEndsWhenAnotherNodeHasBeenActive() {
    becomeActive();
    health(HealthState.SERVICE_NOT_RESPONDING);
    hookDone();
    health(HealthState.SERVICE_HEALTHY);
    hookDone();
    connected(2);
    tell(new Input.LockSeen(2, new Znode(0x200, 0, 0x77, OTHER)));
    tell(new Input.LockChanged(2));
    tell(new Input.LockSeen(2, null));
    assertThat(actions).containsExactly(new Action.CreateLock(2));
  }

  // --- graceful stop and yield

  @Test
  void aStoppingControllerDeletesItsBreadcrumbBeforeItsLock() {
    becomeActive();
    tell(new Input.Stop());
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_STANDBY);
    assertThat(actions).hasSize(1);
    hookDone();
    assertThat(actions).containsExactly(new Action.DeleteBreadcrumb(1, 0));
    tell(new Input.BreadcrumbDeleted(1));
    assertThat(actions).containsExactly(new Action.CloseSession(1), exit(true));
  }

  @Test
  void aStoppingControllerKeepsItsBreadcrumbWhenBecomeStandbyFails() {
    becomeActive();
    tell(new Input.Stop());
    endHook(Ending.FAILED);
    assertThat(actions).contains(new Action.CloseSession(1));
    assertThat(actions).noneMatch(action -> action instanceof Action.DeleteBreadcrumb);
    assertThat(actions.get(actions.size() - 1))
        .isInstanceOfSatisfying(Action.Exit.class, exit -> assertThat(exit.clean()).isFalse());
  }

  @Test
  void aControllerStopsAtItsTimeLimit() {
    becomeActive();
    tell(new Input.Stop());
    passUntil(nowMs + 20_000);
    assertThat(actions).anyMatch(action -> action instanceof Action.Exit exit && !exit.clean());
  }

  @Test
  void aStandbyStopsImmediately() {
    join();
    tell(new Input.Stop());
    assertThat(actions).containsExactly(new Action.CloseSession(1), exit(true));
  }

  @Test
  void aYieldingNodeRejoinsTheElectionAfterTheRequestedTime() {
    becomeActive();
    tell(new Input.Yield(5, "", 3_000));
    hookDone();
    tell(new Input.BreadcrumbDeleted(1));
    assertThat(actions)
        .containsExactly(new Action.CloseSession(1), new Action.Answer(5, true, "is standby"));
    passUntil(nowMs + 2_900);
    assertThat(actions).isEmpty();
    passUntil(nowMs + 200);
    assertThat(actions).containsExactly(new Action.OpenSession(2));
  }

  @Test
  void aYieldIsRefusedWhenItsTimeEndsBeforeTheServiceIsStandby() {
    becomeActive();
    tell(new Input.Yield(7, "", 1_000));
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_STANDBY);
    nowMs += 1_000;
    tell(new Input.Tick());
    assertThat(actions)
        .contains(
            new Action.Answer(7, false, "the time to stay out ended before the lock was given up"));
  }

  @Test
  void aReleasedNodeDoesNotBecomeActiveWithoutABreadcrumb() {
    becomeActive();
    tell(new Input.Yield(5, "", 3_000));
    hookDone();
    assertThat(actions).containsExactly(new Action.DeleteBreadcrumb(1, 0));
    tell(new Input.Yield(6, "", 0));
    assertThat(actions).noneMatch(action -> action instanceof Action.RunHook);
    tell(new Input.BreadcrumbDeleted(1));
    assertThat(actions).contains(new Action.CloseSession(1), new Action.OpenSession(2));
  }

  // --- requests of the next active

  @Test
  void standDownIsGrantedAfterBecomeStandby() {
    becomeActive();
    tell(new Input.StandDown(9, 0x200, "other"));
    assertThat(actions).contains(new Action.CloseSession(1));
    assertThat(actions).noneMatch(action -> action instanceof Action.DeleteBreadcrumb);
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_STANDBY);
    hookDone();
    assertThat(actions).contains(new Action.Answer(9, true, "is standby"));
  }

  @Test
  void standDownIsRefusedWithANewerLock() {
    becomeActive();
    tell(new Input.StandDown(9, 0xff, "other"));
    assertThat(actions).containsExactly(new Action.Answer(9, false, "holds a newer lock"));
    assertThat(machine.elector()).isEqualTo(ElectorState.ACTIVE);
  }

  @Test
  void standDownIsRefusedWhileTheServiceDoesNotRespond() {
    becomeActive();
    health(HealthState.SERVICE_NOT_RESPONDING);
    tell(new Input.StandDown(9, 0x200, "other"));
    assertThat(actions).containsExactly(new Action.Answer(9, false, "the service doesn't respond"));
  }

  /**
   * A hook may fail after it has sent its request, such as "pg_ctl promote -t 5" after its timeout.
   */
  @ParameterizedTest
  @EnumSource(
      value = Ending.class,
      names = {"FAILED", "TIMED_OUT", "CANCELLED"})
  void standDownIsRefusedWhileTheServiceMayStillBecomeActive(Ending ending) {
    holdLock();
    writeBreadcrumb();
    endHook(ending);
    hookDone();
    assertThat(machine.service()).isEqualTo(ServiceState.STANDBY);
    tell(new Input.StandDown(9, 0x200, "other"));
    assertThat(actions)
        .contains(new Action.Answer(9, false, "an attempt to become active may still take effect"));
  }

  /** The exit code of a later hook doesn't prove that an earlier one has ended. */
  @Test
  void aNodeStandsDownAfterItsServiceHasReportedActive() {
    machine = machine(false, true, -1, 0);
    health(HealthState.SERVICE_HEALTHY);
    hookDone();
    tell(new Input.RoleSeen(2, ServiceState.STANDBY, ""));
    connected(1);
    tell(new Input.LockSeen(1, null));
    tell(new Input.LockCreated(1, 0x100));
    tell(new Input.BreadcrumbSeen(1, new Znode(7, 3, 0, ME)));
    tell(new Input.BreadcrumbWritten(1, 4));
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_ACTIVE);
    hookDone();
    assertThat(machine.elector()).isEqualTo(ElectorState.ACTIVE);
    tell(new Input.StandDown(9, 0x200, "other"));
    assertThat(actions)
        .containsExactly(
            new Action.Answer(9, false, "an attempt to become active may still take effect"));
    tell(new Input.Health(HealthState.SERVICE_HEALTHY, ServiceState.ACTIVE, ""));
    tell(new Input.StandDown(10, 0x200, "other"));
    assertThat(hook().transition()).isEqualTo(Transition.BECOME_STANDBY);
  }

  /** The killed controller may have called becomeActive, which may still take effect. */
  @Test
  void aRestartedControllerDoesNotStandDownForItsPredecessor() {
    join();
    tell(new Input.LockSeen(1, new Znode(0x200, 0, 0x77, OTHER)));
    tell(new Input.StandDown(9, 0x200, "other"));
    assertThat(actions)
        .containsExactly(
            new Action.Answer(9, false, "an attempt to become active may still take effect"));
  }

  @Test
  void aRestartedControllerKeepsTheBreadcrumbUntilItHasBeenActive() {
    holdLock();
    String predecessor = "me 10.0.0.1:1 10.0.0.1:2 earlier boot1/place1";
    tell(new Input.BreadcrumbSeen(1, new Znode(7, 3, 0, predecessor)));
    tell(new Input.Yield(9, "", 30_000));
    assertThat(actions).contains(new Action.CloseSession(1));
    tell(new Input.BreadcrumbWritten(1, 4));
    assertThat(actions).noneMatch(action -> action instanceof Action.DeleteBreadcrumb);
  }

  @Test
  void standDownIsRefusedWhenBecomeStandbyFails() {
    becomeActive();
    tell(new Input.StandDown(9, 0x200, "other"));
    endHook(Ending.FAILED);
    assertThat(actions)
        .anyMatch(action -> action instanceof Action.Answer answer && !answer.granted());
  }

  // --- broken invariants

  @Test
  void timeThatGoesBackwardsIsRefused() {
    nowMs = 10;
    health(HealthState.SERVICE_HEALTHY);
    assertThatThrownBy(() -> machine.on(9, new Input.Tick()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("nowMs=9 after nowMs=10");
  }

  // --- helpers

  private void tell(Input input) {
    actions.clear();
    machine.on(nowMs, input).stream()
        .filter(action -> !(action instanceof Action.Tell))
        .forEach(actions::add);
  }

  /** Sends the ticks that the machine requests until the time, and returns the last actions. */
  private void passUntil(long ms) {
    List<Action> all = new ArrayList<>();
    while (machine.wakeAtMs() <= ms) {
      nowMs = machine.wakeAtMs();
      tell(new Input.Tick());
      all.addAll(actions);
    }
    nowMs = ms;
    tell(new Input.Tick());
    actions.addAll(0, all);
  }

  private void passWatching(long ms, Znode lock) {
    List<Action> all = new ArrayList<>();
    for (long end = nowMs + ms; nowMs < end; ) {
      passUntil(Math.min(end, machine.wakeAtMs()));
      all.addAll(actions);
      if (actions.contains(new Action.ReadLock(1, false))) {
        tell(new Input.LockSeen(1, lock));
        all.addAll(actions);
      }
    }
    actions.clear();
    actions.addAll(all);
  }

  private void health(HealthState state) {
    tell(new Input.Health(state, ServiceState.UNKNOWN, ""));
  }

  private Action.RunHook lastHook;

  private Action.RunHook hook() {
    for (Action action : actions) {
      if (action instanceof Action.RunHook run) {
        lastHook = run;
      }
    }
    return lastHook;
  }

  private void hookDone() {
    endHook(Ending.DONE);
  }

  private void endHook(Ending ending) {
    tell(new Input.HookEnded(hook().id(), ending, ""));
  }

  private void connected(int generation) {
    tell(new Input.SessionConnected(generation, SESSION, TIMEOUT_MS));
  }

  private void join() {
    health(HealthState.SERVICE_HEALTHY);
    hookDone();
    connected(1);
  }

  private void holdLock() {
    join();
    tell(new Input.LockSeen(1, null));
    tell(new Input.LockCreated(1, 0x100));
  }

  private void writeBreadcrumb() {
    tell(new Input.BreadcrumbSeen(1, null));
    tell(new Input.BreadcrumbWritten(1, 0));
    hook();
  }

  /** Makes the node active, and returns the time of the ensemble's last response. */
  private long becomeActive() {
    holdLock();
    long heardMs = nowMs;
    writeBreadcrumb();
    hookDone();
    return heardMs;
  }

  private static Action exit(boolean clean) {
    return new Action.Exit(clean, "Stopped.");
  }
}
