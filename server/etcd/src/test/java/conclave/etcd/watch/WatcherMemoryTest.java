package conclave.etcd.watch;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.replica.admission.Budget;
import org.junit.jupiter.api.Test;

class WatcherMemoryTest {
  private final Budget shared = new Budget(100);

  private static int accepted(WatcherMemory memory, boolean hasStartRevision) {
    int count = 0;
    while (memory.take(1, hasStartRevision) != null) {
      count++;
    }
    return count;
  }

  @Test
  void watchersOfALostMemberLeaveMemoryForReplies() {
    WatcherMemory memory = new WatcherMemory(shared, 100, () -> 1000);
    assertThat(memory.take(70, false)).isSameAs(shared);

    for (int i = 0; i < 70; i++) {
      assertThat(memory.take(1, true)).isNotNull();
    }

    assertThat(shared.used()).isEqualTo(75);
    assertThat(accepted(memory, false)).isEqualTo(25);
    assertThat(accepted(memory, true)).isEqualTo(35);
  }

  @Test
  void resumedWatchersNeedRoomInTheHeap() {
    assertThat(accepted(new WatcherMemory(shared, 100, () -> 110), true)).isEqualTo(110);
  }
}
