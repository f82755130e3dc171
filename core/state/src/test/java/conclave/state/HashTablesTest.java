package conclave.state;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hash tables are filled in linear time, in any order and with any names. */
@Tag("full")
class HashTablesTest {
  /** Quadratic time would take dozens of times as long as ordinary input. */
  private static final int MAX_FACTOR = 8;

  private static long cpuNanos(Runnable work) {
    long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    work.run();
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
  }

  /** Different names with the same {@link String#hashCode}. */
  static String colliding(int number) {
    StringBuilder name = new StringBuilder();
    for (int bit = 0; bit < 16; bit++) {
      name.append((number >> bit & 1) == 0 ? "Aa" : "BB");
    }
    return name.toString();
  }

  private static StateMachine load(List<String> paths) {
    Restore restore = StateMachine.restore(StateConfig.DEFAULT, Notices.NONE);
    paths.forEach(
        path -> Images.addNode(restore, path, null, SnapshotImage.OPEN_ACL, StoredStat.ZERO));
    return restore.finish(0);
  }

  @Test
  void wideParentIsLoadedInTheOrderOfASnapshot() {
    List<String> created = new ArrayList<>(List.of("", "/app"));
    IntStream.range(0, 300_000).forEach(i -> created.add("/app/item-" + Preparer.sequence(i)));
    List<String> written = new ArrayList<>();
    SnapshotImage image = load(created).beginSnapshot();
    while (image.next(node -> written.add(node.path()), 1000)) {
      // The loop condition does the work.
    }

    assertThat(cpuNanos(() -> load(written)))
        .isLessThan(MAX_FACTOR * cpuNanos(() -> load(created)));
    StateMachine loaded = load(written);
    assertThat(created).allMatch(path -> loaded.stat(path) != null);
  }

  private static long nanosForPages(int children) {
    List<String> paths = new ArrayList<>(List.of("", "/p"));
    IntStream.range(0, children).forEach(i -> paths.add("/p/" + i));
    Harness server = new Harness(load(paths));
    return cpuNanos(() ->
        IntStream.range(0, 1000)
            .forEach(
                i -> server.read(new Request.GetChildrenPage("/p", false, "" + i, 100, false))));
  }

  @Test
  void pageCostsTheSameInAParentWithAHundredTimesAsManyChildren() {
    long narrow = nanosForPages(4000);
    assertThat(nanosForPages(400_000)).isLessThan(MAX_FACTOR * narrow);
  }

  private static void createAndDelete(IntFunction<Request.Create> creates) {
    Harness client =
        new Harness(StateConfigs.withLimits(StateConfig.DEFAULT, StateLimits.of(1 << 30)));
    List<Request.Create> all = IntStream.range(0, 40_000).mapToObj(creates).toList();
    client.run(new Request.Multi(List.copyOf(all)));
    for (Request.Create create : all) {
      assertThat(client.delete(create.path())).isEqualTo(ErrorCode.OK);
    }
  }

  private static Request.Create ephemeral(String name, String user) {
    List<Acl> acl = List.of(new Acl(Acl.ALL, new Id("digest", user + ":hash")));
    return new Request.Create(OpCode.CREATE, "/" + name, null, acl, CreateMode.EPHEMERAL.flag(), 0);
  }

  @Test
  void namesAndAclsWithEqualHashes() {
    long ordinary = cpuNanos(() -> createAndDelete(i -> ephemeral(colliding(0) + i, "user" + i)));

    assertThat(cpuNanos(() -> createAndDelete(i -> ephemeral(colliding(i), colliding(i)))))
        .isLessThan(MAX_FACTOR * ordinary);
  }

  private static IntMap intMapOf(int[] keys) {
    IntMap map = new IntMap();
    for (int key : keys) {
      map.set(key, 1);
    }
    return map;
  }

  /** A watcher gets the numbers of paths in the order in which another one has freed them. */
  @Test
  void numbersInTheOrderOfAnotherTable() {
    int[] ascending = IntStream.range(0, 600_000).toArray();
    int[] freed = IntStream.of(intMapOf(ascending).entries()).map(IntMap::key).toArray();

    assertThat(cpuNanos(() -> intMapOf(freed)))
        .isLessThan(MAX_FACTOR * cpuNanos(() -> intMapOf(ascending)));
  }
}
