package conclave.replica.role;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ObserverMastersTest {
  private static final List<Long> VOTERS = List.of(1L, 2L, 3L, 5L);

  private static List<Long> firstOf(long turn) {
    ObserverMasters masters = ObserverMasters.of(VOTERS, 2, turn, 100);
    List<Long> tried = new ArrayList<>();
    do {
      tried.add(masters.next(0));
    } while (masters.isInRound());
    return tried;
  }

  @Test
  void eachTurnBeginsWithAnotherFollower() {
    assertThat(firstOf(0)).containsExactly(1L, 3L, 5L);
    assertThat(firstOf(1)).containsExactly(3L, 5L, 1L);
    assertThat(firstOf(5)).containsExactly(5L, 1L, 3L);
  }

  @Test
  void afterAWhileItIsTheLeadersTurn() {
    ObserverMasters masters = ObserverMasters.of(VOTERS, 2, 0, 100);
    for (int i = 0; i < 4; i++) {
      assertThat(masters.next(99)).isNotNull();
    }
    assertThat(masters.next(100)).isNull();
  }

  @Test
  void withoutFollowersItIsTheLeadersTurnAtOnce() {
    assertThat(ObserverMasters.of(List.of(2L), 2, 7, 100).next(0)).isNull();
    assertThat(ObserverMasters.NONE.next(-1)).isNull();
    assertThat(ObserverMasters.NONE.isInRound()).isFalse();
  }
}
