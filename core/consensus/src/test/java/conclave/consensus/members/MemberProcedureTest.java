package conclave.consensus.members;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.consensus.Membership;
import conclave.consensus.Memberships;
import conclave.consensus.Reconfiguration;
import conclave.consensus.members.MemberStep.Done;
import conclave.consensus.members.MemberStep.Reconfig;
import conclave.consensus.members.MemberStep.Refuse;
import conclave.protocol.EnsembleMember;
import conclave.protocol.ErrorCode;
import conclave.protocol.MembershipText;
import conclave.protocol.PromotionRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Promotions against the leader's real checks, by a caller that takes every server to be up. */
class MemberProcedureTest {
  private static final long LEARNER = 9;

  private final Set<Long> up = new HashSet<>();
  private Membership members;
  private boolean supportsPromotion;

  private static String line(long id) {
    return "server.%d=zk%1$d:1:2%s;3\n".formatted(id, id == LEARNER ? ":observer" : "");
  }

  private void begin(int voters, int down) {
    members =
        Membership.parse(
            LongStream.rangeClosed(1, voters).mapToObj(id -> line(id)).collect(Collectors.joining())
                + line(LEARNER));
    up.clear();
    LongStream.rangeClosed(1, voters - down).forEach(up::add);
  }

  private ErrorCode execute(Reconfig step) {
    Reconfiguration result =
        Reconfiguration.of(
            step.request(members.config()),
            Memberships.fixed(members),
            members.version() + 1,
            false,
            false,
            next ->
                next.quorum()
                    .isQuorum(
                        id -> up.contains(id) && (supportsPromotion || !members.isObserver(id))),
            next -> supportsPromotion && !up.contains(LEARNER));
    members = result.next() == null ? members : result.next();
    return result.error();
  }

  @Test
  void runWithoutALimitOutlastsTheProofOfTheDisks() {
    begin(3, 0);
    MemberProcedure procedure = new MemberProcedure(new MemberPlan(null, Set.of(3L)), 0, 0);
    Reconfig removal = (Reconfig) procedure.next(members.config(), up, 0);

    for (long nowMs : new long[] {10, 2_900}) {
      assertThat(procedure.answered(removal, ErrorCode.RECONFIG_IN_PROGRESS, nowMs))
          .isEqualTo(new MemberStep.Wait(MemberStep.Obstacle.CONCURRENT_CHANGE, ""));
    }
    assertThat(procedure.answered(removal, ErrorCode.RECONFIG_IN_PROGRESS, 3_100))
        .isInstanceOf(MemberStep.Refuse.class);
  }

  /** Loses a fifth of the requests, and a fifth of the replies. */
  private MemberStep promote(long learnerUpMs, Random random) {
    EnsembleMember learner = members.member(LEARNER);
    EnsembleMember voter =
        new EnsembleMember(LEARNER, learner.addresses(), false, learner.client());
    Set<Long> all = Set.copyOf(members.config().members().keySet());
    MemberProcedure procedure = new MemberProcedure(new MemberPlan(voter, Set.of()), 0, 0);
    for (long nowMs = 0; nowMs < 60_000; nowMs += 100) {
      if (nowMs >= learnerUpMs) {
        up.add(LEARNER);
      }
      MemberStep step = procedure.next(members.config(), all, nowMs);
      if (step instanceof Reconfig change) {
        ErrorCode error = random.nextInt(5) == 0 ? ErrorCode.CONNECTION_LOSS : execute(change);
        step =
            procedure.answered(
                change, random.nextInt(5) == 0 ? ErrorCode.CONNECTION_LOSS : error, nowMs);
      }
      if (step instanceof Done || step instanceof Refuse) {
        return step;
      }
    }
    throw new AssertionError("no end with " + members);
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "2, 0", "3, 0", "3, 1", "4, 1", "5, 2"})
  void runningLearnerIsPromotedWheneverThereIsAQuorum(int voters, int down) {
    for (int seed = 0; seed < 20; seed++) {
      begin(voters, down);

      assertThat(promote(0, new Random(seed))).isEqualTo(new Done());
      assertThat(members.voters()).hasSize(voters + 1);
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "3, 0", "3, 1"})
  void promotionIsOneChangeOrNoneWhereTheLeaderSupportsThat(int voters, int down) {
    supportsPromotion = true;
    for (int seed = 0; seed < 20; seed++) {
      begin(voters, down);
      assertThat(promote(Long.MAX_VALUE, new Random(seed))).isInstanceOf(Refuse.class);
      assertThat(members.version()).isZero();
      assertThat(promote(0, new Random(seed))).isEqualTo(new Done());
      assertThat(members.version()).isOne();
    }
  }

  /** The caller is frozen after its request, and another operator changes the same server. */
  @ParameterizedTest
  @CsvSource({
    "server.8=zk8:1:2;3, AT_ONCE, ",
    "server.8=zk8:1:2:observer;3, AT_ONCE, ",
    "server.9=zk9:1:2;3, CATCH_UP, ",
    "server.9=first:1:2:observer;3, MOVE, server.9=later:1:2:observer;3"
  })
  void committedChangeIsNotRepeatedAfterALaterOne(
      String wanted, MemberPlan.Mode mode, String later) {
    for (ErrorCode answer : List.of(ErrorCode.CONNECTION_LOSS, ErrorCode.OK)) {
      begin(3, 0);
      up.addAll(Set.of(8L, LEARNER));
      EnsembleMember member = member(wanted);
      MemberProcedure procedure = new MemberProcedure(new MemberPlan(member, Set.of(), mode), 0, 0);
      Reconfig first = (Reconfig) procedure.next(members.config(), up, 0);
      assertThat(execute(first)).isEqualTo(ErrorCode.OK);
      Reconfig second =
          later == null
              ? new Reconfig(null, Set.of(member.serverId()))
              : new Reconfig(member(later), Set.of());
      assertThat(execute(second)).isEqualTo(ErrorCode.OK);

      procedure.answered(first, answer, 30_000);

      assertThat(procedure.next(members.config(), up, 30_100)).isInstanceOf(Refuse.class);
    }
  }

  @Test
  void removalIsNotRepeatedForTheNextMemberWithThatId() {
    begin(3, 0);
    MemberProcedure procedure = new MemberProcedure(new MemberPlan(null, Set.of(LEARNER)), 0, 0);
    Reconfig removal = (Reconfig) procedure.next(members.config(), up, 0);
    execute(removal);
    execute(new Reconfig(member(line(LEARNER)), Set.of()));

    procedure.answered(removal, ErrorCode.CONNECTION_LOSS, 30_000);

    assertThat(procedure.next(members.config(), up, 30_100)).isInstanceOf(Refuse.class);
  }

  @Test
  void changeWithALostReplySucceedsBesideAnUnrelatedOne() {
    begin(3, 0);
    MemberProcedure procedure = new MemberProcedure(new MemberPlan(null, Set.of(LEARNER)), 0, 0);
    Reconfig removal = (Reconfig) procedure.next(members.config(), up, 0);
    execute(removal);
    execute(new Reconfig(member("server.8=zk8:1:2:observer;3"), Set.of()));

    procedure.answered(removal, ErrorCode.CONNECTION_LOSS, 100);

    assertThat(procedure.next(members.config(), up, 200)).isEqualTo(new Done());
  }

  private static EnsembleMember member(String line) {
    return MembershipText.parse(line).members().values().iterator().next();
  }

  @Test
  void lateLearnerStaysAMemberAndTheResultIsTrue() {
    Set<Boolean> results = new HashSet<>();
    for (int seed = 0; seed < 100; seed++) {
      begin(3, 1);

      boolean isDone = promote(3_900 + 5 * seed, new Random(seed)) instanceof Done;

      assertThat(members.member(LEARNER).observer()).isEqualTo(!isDone);
      results.add(isDone);
    }
    assertThat(results).hasSize(2);
  }

  @Test
  void refusalMustPersistForThreeSeconds() {
    begin(3, 1);
    MemberProcedure procedure = new MemberProcedure(new MemberPlan(null, Set.of(1L)), 60_000, 500);
    assertThat(procedure.next(members.config(), up, 3_500)).isInstanceOf(MemberStep.Wait.class);
    assertThat(procedure.next(members.config(), up, 3_501)).isInstanceOf(Refuse.class);
  }

  @Test
  void obstaclesAreWaitedOutUntilTheLimit() {
    MemberProcedure procedure = new MemberProcedure(new MemberPlan(null, Set.of(1L)), 1_000, 500);
    Reconfig removal = new Reconfig(null, Set.of(1L));
    assertThat(procedure.answered(removal, ErrorCode.NEW_CONFIG_NO_QUORUM, 1_499))
        .isInstanceOf(MemberStep.Wait.class);
    assertThat(procedure.unanswered(1_500)).isInstanceOf(Refuse.class);
  }

  @Test
  void observerThatHasLeftToBePromotedReturnsIfThePromotionFails() {
    begin(1, 0);
    EnsembleMember voter = member("server.9=zk9:1:2;3");
    MemberProcedure procedure = new MemberProcedure(new MemberPlan(voter, Set.of()), 0, 0);
    List<Boolean> wasMember = new ArrayList<>();
    MemberStep step = new MemberStep.Wait(MemberStep.Obstacle.NO_ANSWER, "");
    for (long nowMs = 0; !(step instanceof Refuse) && nowMs < 10_000; nowMs += 100) {
      step = procedure.next(members.config(), Set.of(1L, LEARNER), nowMs);
      if (step instanceof Reconfig change) {
        step = procedure.answered(change, execute(change), nowMs);
      }
      assertThat(step).isNotNull();
      wasMember.add(members.isObserver(LEARNER));
    }
    assertThat(step).isInstanceOf(Refuse.class);
    assertThat(wasMember).contains(false).endsWith(true);
  }

  @Test
  void promotionWithALostReplySucceedsAlthoughTheRunHasGivenUp() {
    begin(1, 0);
    EnsembleMember voter = member("server.9=zk9:1:2;3");
    MemberProcedure procedure = new MemberProcedure(new MemberPlan(voter, Set.of()), 0, 0);
    procedure.answered(new Reconfig(null, Set.of(LEARNER)), ErrorCode.OK, 0);
    Reconfig promotion = new Reconfig(voter, Set.of());
    assertThat(procedure.answered(promotion, PromotionRequest.NOT_READY, 100))
        .isEqualTo(MemberPlan.waitFor(LEARNER));
    procedure.answered(promotion, ErrorCode.CONNECTION_LOSS, 5_000);

    assertThat(procedure.next(promotion.appliedTo(members.config()), Set.of(1L, LEARNER), 5_100))
        .isEqualTo(new Done());
  }

  @Test
  void promotionThatAnotherCommandHasCompletedSucceeds() {
    begin(3, 0);
    up.add(LEARNER);
    EnsembleMember voter = member("server.9=zk9:1:2;3");
    MemberProcedure procedure = new MemberProcedure(new MemberPlan(voter, Set.of()), 0, 0);
    Reconfig suspension = new Reconfig(null, Set.of(LEARNER));
    procedure.answered(suspension, execute(suspension), 0);
    execute(new Reconfig(voter, Set.of()));
    assertThat(procedure.next(members.config(), up, 100)).isEqualTo(new Done());
  }

  @Test
  void changeOfAnOutdatedVersionIsRepeatedAndOtherErrorsEndTheRun() {
    MemberProcedure procedure = new MemberProcedure(new MemberPlan(null, Set.of(1L)), 1_000, 0);
    Reconfig removal = new Reconfig(null, Set.of(1L));
    assertThat(procedure.answered(removal, ErrorCode.BAD_VERSION, 0))
        .isInstanceOf(MemberStep.Wait.class);
    assertThat(procedure.answered(removal, ErrorCode.NO_AUTH, 0)).isNull();
    assertThat(procedure.answered(removal, PromotionRequest.NOT_READY, 0)).isNull();
  }

  @ParameterizedTest
  @CsvSource({"server.8=zk8:1:2;3, AT_ONCE", "server.8=zk8:1:2:observer;3, CATCH_UP"})
  void onlyAPromotionGetsASecondAttemptWithoutAQuorum(String line, MemberPlan.Mode mode) {
    MemberPlan plan = new MemberPlan(member(line), Set.of(), mode);
    Reconfig step = new Reconfig(member(line), Set.of());
    assertThat(new MemberProcedure(plan, 0, 0).answered(step, ErrorCode.NEW_CONFIG_NO_QUORUM, 0))
        .isInstanceOf(Refuse.class);
  }

  @Test
  void runWithoutALimitIsRefusedAtOnce() {
    begin(3, 1);
    MemberProcedure procedure = new MemberProcedure(new MemberPlan(null, Set.of(1L)), 0, 0);
    assertThat(procedure.next(members.config(), up, 0)).isInstanceOf(Refuse.class);
  }

  @Test
  void runEndsIfTheObserverCannotReturnEither() {
    MemberPlan plan = new MemberPlan(member("server.9=zk9:1:2;3"), Set.of());
    MemberProcedure procedure = new MemberProcedure(plan, 0, 0);
    procedure.answered(new Reconfig(null, Set.of(LEARNER)), ErrorCode.OK, 0);
    assertThat(procedure.unanswered(4_000)).isInstanceOf(MemberStep.Wait.class);
    assertThat(procedure.unanswered(MemberProcedure.SUSPENSION_MS)).isInstanceOf(Refuse.class);
  }
}
