package conclave.cli.failover;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests that {@link Writes} detects two servers that were active at the same time. */
class WritesTest {
  private final Writes writes = new Writes();
  private long token;

  @Test
  void successiveActiveNodesDoNotOverlap() {
    accept("a", "1", 0, 10);
    accept("a", "1", 20, 30);
    accept("b", "2", 40, 50);
    accept("b", "2", 60, 70);
    assertThat(writes.overlaps()).isEmpty();
    assertThat(writes.firstOfAnother("1", 0).token()).isEqualTo(3);
    assertThat(writes.firstOfAnother("2", 60)).isNull();
  }

  @Test
  void repeatedChangesDoNotOverlap() {
    accept("a", "1", 0, 10);
    accept("b", "2", 20, 30);
    accept("a", "3", 40, 50);
    assertThat(writes.overlaps()).isEmpty();
  }

  @Test
  void concurrentWritesAreNotAnOverlap() {
    accept("a", "1", 0, 100);
    accept("b", "2", 50, 150);
    assertThat(writes.overlaps()).isEmpty();
  }

  @Test
  void writesToTheOldActiveNodeAfterAChangeOverlap() {
    accept("a", "1", 0, 10);
    accept("b", "2", 20, 30);
    accept("a", "1", 40, 50);
    accept("b", "2", 60, 70);
    assertThat(writes.overlaps()).hasSize(1);
    assertThat(writes.overlaps().get(0)).contains("a").contains("b").contains("for at least");
  }

  @Test
  void aSingleWriteToAnotherServerOverlaps() {
    accept("a", "1", 0, 10);
    accept("b", "2", 20, 30);
    accept("a", "1", 40, 50);
    // If b was active at 25, a was not, and can't have become active again in the same reign.
    assertThat(writes.overlaps()).hasSize(1);
  }

  private void accept(String server, String reign, long beganNanos, long endedNanos) {
    writes.add(new Writes.Accepted(++token, server, reign, beganNanos, endedNanos, false));
  }
}
