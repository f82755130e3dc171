package conclave.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class OpCodeTest {
  private static final String ROWS =
      """
      NOTIFICATION              0
      CREATE                    1 alone multi ordered creates
      DELETE                    2 alone multi ordered
      EXISTS                    3 alone multiRead read point repeatable watchFlag
      GET_DATA                  4 alone multiRead read point repeatable watchFlag
      SET_DATA                  5 alone multi ordered
      GET_ACL                   6 alone read point repeatable
      SET_ACL                   7 alone ordered
      GET_CHILDREN              8 alone multiRead read repeatable watchFlag
      SYNC                      9 alone ordered repeatable
      PING                     11 alone
      GET_CHILDREN2            12 alone multiRead read repeatable watchFlag
      CHECK                    13 multi ordered
      MULTI                    14 alone ordered
      CREATE2                  15 alone multi ordered creates
      RECONFIG                 16 alone ordered
      CHECK_WATCHES            17 alone read repeatable
      REMOVE_WATCHES           18 alone
      CREATE_CONTAINER         19 alone multi ordered creates
      DELETE_CONTAINER         20 ordered
      CREATE_TTL               21 alone multi ordered creates
      MULTI_READ               22 alone read repeatable
      AUTH                    100 alone
      SET_WATCHES             101 alone repeatable watches
      SASL                    102 alone
      GET_EPHEMERALS          103 alone read repeatable
      GET_ALL_CHILDREN_NUMBER 104 alone read point repeatable
      SET_WATCHES2            105 alone repeatable watches
      ADD_WATCH               106 alone repeatable watches
      WHO_AM_I                107 alone read repeatable
      CREATE_SESSION          -10 ordered
      CLOSE_SESSION           -11 alone ordered
      ERROR                    -1
      FILTERED_LIST           500 alone multiRead read repeatable watchFlag
      CHECK_NOT_EXISTS        501 alone multi ordered
      CREATE_IF_NOT_EXISTS    502 alone multi ordered creates
      REMOVE_RECURSIVE        503 alone multi ordered
      CHECK_STAT              504 alone multi ordered
      TRY_REMOVE              505 alone multi ordered
      LIST_WITH_DATA          506 alone multiRead read repeatable watchFlag
      LIST_RECURSIVE          507 alone multiRead read repeatable
      GET_CHILDREN_PAGE       800 alone read repeatable watchFlag
      GET_OWNER               801 alone read point repeatable
      """;

  private static final List<Map.Entry<String, Predicate<OpCode>>> FACTS =
      List.of(
          Map.entry("alone", OpCode::isClientRequest),
          Map.entry("multi", OpCode::isAllowedInMulti),
          Map.entry("multiRead", OpCode::isAllowedInMultiRead),
          Map.entry("ordered", OpCode::isOrdered),
          Map.entry("read", OpCode::isRead),
          Map.entry("point", OpCode::isPointRead),
          Map.entry("repeatable", OpCode::isRepeatable),
          Map.entry("creates", OpCode::createsZnode),
          Map.entry("watchFlag", op -> op.setsWatches(true) && !op.setsWatches(false)),
          Map.entry("watches", op -> op.setsWatches(false)));

  private static String rowOf(OpCode op) {
    return FACTS.stream()
        .filter(fact -> fact.getValue().test(op))
        .map(fact -> " " + fact.getKey())
        .collect(Collectors.joining("", op + " " + op.code(), ""));
  }

  private static Request create(OpCode op, int flags) {
    return new Request.Create(op, "/a", null, Acl.OPEN, flags, 0);
  }

  @Test
  void everyOperationHasItsRow() {
    assertThat(Arrays.stream(OpCode.values()).map(OpCodeTest::rowOf))
        .containsExactlyElementsOf(ROWS.lines().map(row -> row.replaceAll(" +", " ")).toList());
  }

  @Test
  void findsOperationsByNumber() {
    for (OpCode op : OpCode.values()) {
      assertThat(OpCode.of(op.code())).isSameAs(op);
    }
    for (int unknown : new int[] {Integer.MIN_VALUE, -12, 10, 108, Integer.MAX_VALUE}) {
      assertThat(OpCode.of(unknown)).isNull();
    }
  }

  @Test
  void aReadSetsAWatchOnlyWithItsFlag() {
    for (boolean watch : new boolean[] {false, true}) {
      assertThat(
              List.<Request>of(
                  new Request.Exists("/a", watch),
                  new Request.GetData("/a", watch),
                  new Request.GetChildren(OpCode.GET_CHILDREN, "/a", watch),
                  new Request.GetChildren(OpCode.GET_CHILDREN2, "/a", watch)))
          .allMatch(read -> read.setsWatches() == watch);
    }
    assertThat(new Request.AddWatch("/a", Request.AddWatch.PERSISTENT).setsWatches()).isTrue();
    assertThat(new Request.Unreadable(OpCode.GET_DATA).setsWatches()).isFalse();
  }

  @Test
  void countsTheEphemeralsOfCreatesAndMultis() {
    Request ephemeral = create(OpCode.CREATE, CreateMode.EPHEMERAL.flag());
    Request sequential = create(OpCode.CREATE2, CreateMode.EPHEMERAL_SEQUENTIAL.flag());
    Request persistent = create(OpCode.CREATE, CreateMode.PERSISTENT.flag());
    Request delete = new Request.Delete("/a", -1);

    assertThat(ephemeral.ephemeralCount()).isEqualTo(1);
    assertThat(persistent.ephemeralCount()).isZero();
    assertThat(create(OpCode.CREATE, 99).ephemeralCount()).as("invalid flags").isZero();
    assertThat(new Request.Unreadable(OpCode.CREATE).ephemeralCount()).isZero();
    assertThat(
            new Request.Multi(List.of(ephemeral, persistent, delete, sequential)).ephemeralCount())
        .isEqualTo(2);
  }
}
