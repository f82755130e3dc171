package conclave.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.Request;
import conclave.protocol.Txn;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The work for a write is linear in its path's length. Allocated bytes stand for the work, because
 * they don't depend on the machine's load.
 */
class DeepPathTest {
  private static final int DEPTH = 2_000;
  private static final String DEEP = "/d".repeat(DEPTH);

  /** A copy of each ancestor's path takes 1,000 bytes for each character. */
  private static final long MOST_BYTES = 100L * DEEP.length();

  private final StateMachine state =
      new StateMachine(
          StateConfigs.withProtection(
              StateConfigs.withEnforceQuota(StateConfig.DEFAULT, true),
              new TreeProtection(false, false, true)),
          new Notices() {});
  private final Harness tree = new Harness(state);

  @BeforeEach
  void createPath() {
    for (int depth = 1; depth <= DEPTH; depth++) {
      tree.create("/d".repeat(depth));
    }
  }

  private static void assertLinear(Runnable write) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    write.run();
    long before = threads.getCurrentThreadAllocatedBytes();
    write.run();
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(MOST_BYTES);
  }

  @Test
  void withAQuotaElsewhere() {
    tree.create("/zookeeper/quota/q");
    tree.create("/zookeeper/quota/q/zookeeper_limits");

    assertLinear(() -> tree.set(DEEP, "value"));
  }

  @Test
  void withARecursiveWatch() {
    WatchTable watches = new WatchTable();
    state.attach(watches);
    watches.add("/d", new Harness.Named("top", 1), WatchTable.Mode.PERSISTENT_RECURSIVE);

    assertLinear(() -> tree.set(DEEP, "value"));
    assertThat(tree.events).hasSize(2);
  }

  @Test
  @Tag("full")
  void withProtectedSubtreesAndWritesInFlight() {
    assertLinear(() -> tree.prepare(new Request.SetData(DEEP, null, -1)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 64, 65, DEPTH - 1})
  @Tag("full")
  void anAncestorIsClosedWhileItsChangeIsInFlight(int depth) {
    String ancestor = "/d".repeat(depth);
    Request write = new Request.SetData(DEEP, null, -1);
    tree.prepare(new Request.SetData(ancestor, null, -1));
    tree.prepare(new Request.SetAcl(ancestor, List.of(new Acl(Acl.ADMIN, Id.ANYONE)), -1));
    assertThat(tree.prepare(write).txn()).isEqualTo(new Txn.Error(ErrorCode.NO_AUTH));

    tree.prepare(new Request.SetAcl(ancestor, Acl.OPEN, -1));
    assertThat(tree.prepare(write).txn()).isInstanceOf(Txn.SetData.class);
  }
}
