package conclave.keyspace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import conclave.keyspace.Request.Filter;
import conclave.keyspace.Request.Sort;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ranges with far more keys than their limit. {@link KeyspaceModelTest} has the small ones. */
class SelectedKeysTest {
  private static final int KEYS = 5_000;
  private static final KeyRange ALL = new KeyRange(new byte[1], new byte[1]);
  private static final Sort NEWEST_VERSION = new Sort(Sort.Target.VERSION, Sort.Order.DESCEND);
  private static final Keyspace FILLED = filled();

  private static Keyspace filled() {
    Keyspace keyspace = Keyspace.EMPTY;
    Random random = new Random(1);
    for (int i = 0; i < 3 * KEYS; i++) {
      byte[] key = ("k" + (i < KEYS ? i : random.nextInt(KEYS))).getBytes(UTF_8);
      keyspace = keyspace.evaluate(Request.Put.of(key, key), Limits.DEFAULT, 0).next();
    }
    return keyspace;
  }

  private static Request.Range range(int limit, Sort sort, Filter filter) {
    return new Request.Range(ALL, limit, 0, sort, filter, false, false);
  }

  private static Reply.Range read(Request.Range range) {
    return (Reply.Range) FILLED.read(range, Limits.DEFAULT);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 63, 64, 65, 1_000, KEYS / 2, KEYS - 1, KEYS})
  void limitKeepsTheBestKeysAndTiesInTheirStoredOrder(int limit) {
    List<KeyValue> stored = read(range(0, Sort.NONE, Filter.NONE)).kvs();
    for (long minModRevision : new long[] {0, 2 * KEYS, 3 * KEYS - 10, 4 * KEYS}) {
      List<KeyValue> passing =
          stored.stream()
              .filter(kv -> kv.modRevision() >= minModRevision)
              .sorted(Comparator.comparingLong(KeyValue::version).reversed())
              .toList();
      Reply.Range reply = read(range(limit, NEWEST_VERSION, new Filter(minModRevision, 0, 0, 0)));
      assertThat(reply.kvs()).isEqualTo(passing.subList(0, Math.min(limit, passing.size())));
      assertThat(reply.more()).isEqualTo(passing.size() > limit);
    }
  }

  @Test
  void transactionAllocatesNoListsBeforeItsReplyIsRead() {
    Request.Txn txn =
        new Request.Txn(
            List.of(), Collections.nCopies(100, range(0, NEWEST_VERSION, Filter.NONE)), List.of());
    ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    FILLED.evaluate(txn, Limits.DEFAULT, 0);
    long beforeBytes = thread.getCurrentThreadAllocatedBytes();
    Reply reply = FILLED.evaluate(txn, Limits.DEFAULT, 0).reply();
    assertThat(thread.getCurrentThreadAllocatedBytes() - beforeBytes).isLessThan(100L * KEYS);
    assertThat(SelectedKeys.selectionBytes(SelectedKeys.in(reply)))
        .isEqualTo(101L * Integer.BYTES * KEYS);
  }

  @Test
  void memoryOfASelectionDependsOnItsLimit() {
    Reply reply = read(range(10, NEWEST_VERSION, Filter.NONE));
    assertThat(SelectedKeys.selectionBytes(SelectedKeys.in(reply))).isLessThan(1_000);
  }
}
