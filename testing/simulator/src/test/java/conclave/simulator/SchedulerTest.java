package conclave.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;

class SchedulerTest {
  private static final int EVENTS = 100;

  /** Schedules numbered events, and returns the numbers of those that run by that time. */
  private static List<Integer> order(long seed, IntToLongFunction timeUs, long endUs) {
    Scheduler scheduler = new Scheduler(new Randoms(seed), null);
    List<Integer> order = new ArrayList<>();
    for (int i = 0; i < EVENTS; i++) {
      int number = i;
      scheduler.at(timeUs.applyAsLong(number), () -> order.add(number));
    }
    scheduler.runUntil(endUs);
    assertThat(scheduler.nowUs()).isEqualTo(endUs);
    return order;
  }

  @Test
  void eventsRunInTheOrderOfTheirTimesUpToTheEnd() {
    assertThat(order(1, number -> EVENTS - number, 3)).containsExactly(99, 98, 97);
  }

  @Test
  void theSeedOrdersEventsWithTheSameTime() {
    assertThat(order(1, number -> 5, 10))
        .hasSize(EVENTS)
        .isEqualTo(order(1, number -> 5, 10))
        .isNotEqualTo(order(2, number -> 5, 10));
  }
}
