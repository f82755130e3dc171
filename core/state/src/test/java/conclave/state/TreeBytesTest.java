package conclave.state;

import static conclave.state.MemoryTest.liveBytes;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.ErrorCode;
import conclave.protocol.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code tree_bytes} is close to the measured heap, for every shape and history of a tree. */
@Tag("full")
class TreeBytesTest {
  private static final long TREE_BYTES = 6 << 20;

  private Harness client;
  private long emptyBytes;
  private int count;

  private void begin() {
    client = new Harness(StateConfigs.withLimits(StateConfig.DEFAULT, StateLimits.of(1 << 30)));
    client.create("/app");
    emptyBytes = liveBytes();
  }

  private void run(List<Request> requests) {
    requests.forEach(request -> assertThat(client.error(request)).isEqualTo(ErrorCode.OK));
    client.log.clear();
  }

  private void assertCloseToHeap() {
    long counted = client.state.treeBytes();
    // Caches and the test's own classes take a fixed amount.
    long noise = 400_000;
    assertThat(liveBytes() - emptyBytes)
        .isBetween(counted * 8 / 10 - noise, counted * 11 / 10 + noise);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void ofEachShapeAlsoAfterLoading(TreeWrites writes) {
    begin();
    while (client.state.treeBytes() < TREE_BYTES) {
      run(writes.requests(count++));
    }
    assertCloseToHeap();
    long counted = client.state.treeBytes();

    client = new Harness(Images.reload(client.state, StateConfig.DEFAULT));

    assertThat(client.state.treeBytes()).isEqualTo(counted);
    assertCloseToHeap();
  }

  @Test
  void ofManySessionsWithOneEphemeral() {
    begin();
    while (client.state.treeBytes() < TREE_BYTES) {
      client.open(++count);
      client.as(count);
      run(TreeWrites.EPHEMERALS.requests(count));
    }
    // Sessions have a limit of their own.
    emptyBytes += 48L * count;
    assertCloseToHeap();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void afterRandomGrowthAndDeletions(long seed) {
    Random random = new Random(seed);
    begin();
    for (int round = 0; round < 3; round++) {
      TreeWrites[] mix = {any(random), any(random)};
      while (client.state.treeBytes() < 2 * TREE_BYTES) {
        run(mix[random.nextInt(2)].requests(count++));
      }
      deleteLeaves(random, 0.5 + random.nextDouble() / 2);
      assertCloseToHeap();
    }
  }

  private static TreeWrites any(Random random) {
    return TreeWrites.values()[random.nextInt(TreeWrites.values().length)];
  }

  private void deleteLeaves(Random random, double fraction) {
    List<String> paths = new ArrayList<>();
    SnapshotImage image = client.state.beginSnapshot();
    while (image.next(node -> paths.add(node.path()), 1000)) {
      // The loop condition does the work.
    }
    Collections.reverse(paths);
    for (String path : paths) {
      if (path.startsWith("/app/") && random.nextDouble() < fraction) {
        client.delete(path);
      }
    }
    client.log.clear();
    ((ArrayList<?>) client.log).trimToSize();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"PAIRS", "OWN_ACLS", "EPHEMERALS", "CONTAINERS"})
  void releasedStateFreesItsMemoryAlthoughASnapshotIsOpen(TreeWrites writes) {
    begin();
    while (client.state.treeBytes() < TREE_BYTES) {
      run(writes.requests(count++));
    }
    client.state.beginSnapshot().next(node -> {}, 100);

    client.state.release();

    assertThat(liveBytes() - emptyBytes).isLessThan(TREE_BYTES / 8);
  }
}
