package conclave.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.keyspace.Compare.Result;
import conclave.keyspace.Compare.Target;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * What clients of etcd rely on. The module etcd runs the same tests against etcd. Each test begins
 * without keys, at any revision.
 */
public abstract class KeyspaceContract {
  private static final KeyRange ALL = range("\0", "\0");
  private static final int LEASE = 7;
  private static final int OTHER_LEASE = 8;

  /** The revision at which the test begins. */
  private long start;

  /** Executes a request. */
  protected abstract Reply run(Request request);

  /** The events of all keys; there is one at the revision {@code to}. */
  protected abstract List<Event> events(long from, long to);

  @BeforeEach
  void clear() {
    run(new Request.LeaseRevoke(LEASE));
    run(new Request.LeaseRevoke(OTHER_LEASE));
    run(new Request.DeleteRange(ALL, false));
    start = ((Reply.Range) get("a")).revision();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static KeyRange range(String key, String end) {
    return new KeyRange(bytes(key), bytes(end));
  }

  private static Request.Put put(String key, String value) {
    return Request.Put.of(bytes(key), bytes(value));
  }

  private static Request.Put put(String key, String value, long lease) {
    return new Request.Put(bytes(key), bytes(value), lease, false, false, false);
  }

  private static Request.DeleteRange delete(String key, String end) {
    return new Request.DeleteRange(range(key, end), false);
  }

  private static Request.Range read(String key, String end, long revision) {
    return new Request.Range(
        range(key, end), 0, revision, Request.Sort.NONE, Request.Filter.NONE, false, false);
  }

  private static Request.Txn txn(Request.Operation... operations) {
    return new Request.Txn(List.of(), List.of(operations), List.of());
  }

  private static Request.Txn either(
      Compare compare, Request.Operation success, Request.Operation failure) {
    return new Request.Txn(List.of(compare), List.of(success), List.of(failure));
  }

  private static Compare exists(String key) {
    return Compare.number(bytes(key), Target.VERSION, Result.GREATER, 0);
  }

  private static KeyValue kv(String key, String value, long create, long mod, long version) {
    return new KeyValue(bytes(key), bytes(value), create, mod, version, 0);
  }

  private Reply get(String key) {
    return run(Request.Range.of(KeyRange.of(bytes(key))));
  }

  private void assertKeys(KeyValue... expected) {
    Reply.Range all = (Reply.Range) run(Request.Range.of(ALL));
    assertThat(all.kvs()).containsExactly(expected);
    assertThat(all.count()).isEqualTo(expected.length);
  }

  private void assertRefused(Refusal refusal, Request request) {
    assertThat(run(request)).isEqualTo(new Reply.Refused(refusal));
  }

  // --- revisions

  @Test
  void everyTransactionThatChangesKeysIsOneRevision() {
    assertThat(run(put("a", "1"))).isEqualTo(new Reply.Put(start + 1, null));
    run(txn(put("a", "2"), put("b", "1"), delete("c", "")));
    assertThat(run(delete("c", "d"))).isEqualTo(new Reply.DeleteRange(start + 2, 0, List.of()));
    run(either(exists("c"), put("d", "1"), Request.Range.of(ALL)));
    assertThat(run(put("a", "2"))).isEqualTo(new Reply.Put(start + 3, null));
    assertKeys(kv("a", "2", start + 1, start + 3, 3), kv("b", "1", start + 2, start + 2, 1));
  }

  @Test
  void recreatedKeyBeginsAgain() {
    run(put("a", "1"));
    run(delete("a", ""));
    run(put("a", "2"));
    assertKeys(kv("a", "2", start + 3, start + 3, 1));
  }

  /** The header of a read at an old revision has the current one (kine#771). */
  @Test
  void oldRevisionCanBeReadUntilItIsCompacted() {
    run(put("a", "1"));
    run(put("a", "2"));
    run(put("a", "3"));
    run(new Request.Compact(start + 2));
    KeyValue old = kv("a", "2", start + 1, start + 2, 2);
    assertThat(run(read("a", "", start + 2)))
        .isEqualTo(new Reply.Range(start + 3, List.of(old), false, 1));
    assertRefused(Refusal.COMPACTED, read("a", "", start + 1));
    assertRefused(Refusal.FUTURE_REVISION, read("a", "", start + 4));
    assertRefused(Refusal.COMPACTED, new Request.Compact(start + 2));
    assertRefused(Refusal.FUTURE_REVISION, new Request.Compact(start + 4));
  }

  /** etcd#6567: then the current revision could no longer be read. */
  @Test
  void compactionOfALastDeletionKeepsTheRevision() {
    run(put("a", "1"));
    run(delete("a", ""));
    run(new Request.Compact(start + 2));
    assertThat(get("a")).isEqualTo(new Reply.Range(start + 2, List.of(), false, 0));
    assertThat(run(put("a", "1"))).isEqualTo(new Reply.Put(start + 3, null));
  }

  // --- ranges

  /** etcd#18267: intended, because Kubernetes computes the remaining keys from it. */
  @Test
  void countIgnoresLimitAndFilter() {
    run(txn(put("a", "3"), put("b", "2"), put("c", "1")));
    Request.Filter filter = new Request.Filter(start + 5, 0, 0, 0);
    assertThat(
            run(new Request.Range(ALL, 1, 0, Request.Sort.NONE, Request.Filter.NONE, true, false)))
        .isEqualTo(
            new Reply.Range(start + 1, List.of(kv("a", "", start + 1, start + 1, 1)), true, 3));
    assertThat(run(new Request.Range(ALL, 1, 0, Request.Sort.NONE, filter, false, false)))
        .isEqualTo(new Reply.Range(start + 1, List.of(), false, 3));
  }

  @Test
  void limitAppliesAfterSorting() {
    run(txn(put("a", "3"), put("b", "2"), put("c", "1")));
    Request.Sort sort = new Request.Sort(Request.Sort.Target.VALUE, Request.Sort.Order.ASCEND);
    assertThat(run(new Request.Range(ALL, 1, 0, sort, Request.Filter.NONE, false, false)))
        .isEqualTo(
            new Reply.Range(start + 1, List.of(kv("c", "1", start + 1, start + 1, 1)), true, 3));
  }

  @Test
  void rangeThatEndsBeforeItBeginsIsEmpty() {
    run(put("b", "1"));
    assertThat(run(read("c", "a", 0))).isEqualTo(new Reply.Range(start + 1, List.of(), false, 0));
    assertThat(run(delete("c", "a"))).isEqualTo(new Reply.DeleteRange(start + 1, 0, List.of()));
    assertThat(run(read("b", "\0", 0)))
        .isEqualTo(
            new Reply.Range(start + 1, List.of(kv("b", "1", start + 1, start + 1, 1)), false, 1));
  }

  // --- puts

  @Test
  void putKeepsWhatItIgnores() {
    run(new Request.LeaseGrant(LEASE, 1_000));
    run(put("a", "1", LEASE));
    run(new Request.Put(bytes("a"), bytes(""), LEASE, false, true, false));
    run(new Request.Put(bytes("a"), bytes("2"), 0, false, false, true));
    assertKeys(new KeyValue(bytes("a"), bytes("2"), start + 1, start + 3, 3, LEASE));
    assertRefused(
        Refusal.VALUE_PROVIDED, new Request.Put(bytes("a"), bytes("1"), 0, false, true, false));
    assertRefused(
        Refusal.LEASE_PROVIDED, new Request.Put(bytes("a"), bytes("1"), 1, false, false, true));
    assertRefused(
        Refusal.KEY_NOT_FOUND, new Request.Put(bytes("b"), bytes(""), 0, false, true, false));
    assertRefused(Refusal.EMPTY_KEY, put("", "1"));
  }

  // --- transactions

  @Test
  void operationsSeeEarlierOnesButConditionsDoNot() {
    Request.Txn nested = either(exists("a"), put("b", "1"), Request.Range.of(ALL));
    KeyValue a = kv("a", "1", start + 1, start + 1, 1);
    assertThat(run(txn(Request.Range.of(ALL), put("a", "1"), nested)))
        .isEqualTo(
            new Reply.Txn(
                start + 1,
                true,
                List.of(
                    new Reply.Range(start, List.of(), false, 0),
                    new Reply.Put(start + 1, null),
                    new Reply.Txn(
                        0, false, List.of(new Reply.Range(start + 1, List.of(a), false, 1))))));
  }

  /** etcd#18667: members that disagree about such a read must not disagree about the writes. */
  @Test
  void unreadableRevisionRefusesTheWholeTransaction() {
    run(put("a", "1"));
    run(put("a", "2"));
    run(new Request.Compact(start + 2));
    assertRefused(Refusal.COMPACTED, txn(put("b", "1"), read("a", "", start + 1)));
    assertRefused(Refusal.FUTURE_REVISION, txn(put("b", "1"), read("a", "", start + 3)));
    assertRefused(Refusal.LEASE_NOT_FOUND, txn(read("a", "", start + 1), put("b", "1", LEASE)));
    assertKeys(kv("a", "2", start + 1, start + 2, 2));
  }

  @Test
  void transactionMustNotWriteAKeyTwice() {
    run(put("a", "1"));
    assertRefused(Refusal.DUPLICATE_KEY, txn(put("a", "1"), put("a", "1")));
    assertRefused(Refusal.DUPLICATE_KEY, txn(put("b", "1"), delete("a", "c")));
    assertRefused(Refusal.DUPLICATE_KEY, txn(txn(put("a", "1")), put("a", "1")));
    assertRefused(Refusal.DUPLICATE_KEY, txn(txn(delete("a", "")), txn(put("a", "1"))));
    assertThat(run(txn(either(exists("a"), put("a", "2"), put("a", "3")))))
        .isInstanceOf(Reply.Txn.class);
    assertKeys(kv("a", "2", start + 1, start + 2, 2));
  }

  /** etcd's check misses these, so clients may depend on the result. */
  @Test
  void keyCanBePutAndDeletedInOneRevision() {
    run(txn(put("a", "1"), delete("a", "\0")));
    run(txn(txn(put("a", "2")), txn(delete("a", ""))));
    assertKeys();
    assertThat(events(start + 1, start + 2))
        .containsExactly(
            new Event(kv("a", "1", start + 1, start + 1, 1), null),
            new Event(kv("a", "", 0, start + 1, 0), null),
            new Event(kv("a", "2", start + 2, start + 2, 1), null),
            new Event(kv("a", "", 0, start + 2, 0), null));
  }

  @Test
  void nestedTransactionsShareTheMaximumOfOperations() {
    Request.Operation read = Request.Range.of(ALL);
    List<Request.Operation> most = Collections.nCopies(128, read);
    assertThat(run(new Request.Txn(List.of(), most, List.of()))).isInstanceOf(Reply.Txn.class);
    assertRefused(
        Refusal.TOO_MANY_OPERATIONS,
        new Request.Txn(List.of(), List.of(), Collections.nCopies(129, read)));
    Request.Txn half = new Request.Txn(List.of(), Collections.nCopies(64, read), List.of());
    assertThat(run(new Request.Txn(List.of(), Collections.nCopies(64, half), List.of())))
        .isInstanceOf(Reply.Txn.class);
    assertRefused(
        Refusal.TOO_MANY_OPERATIONS,
        new Request.Txn(List.of(), Collections.nCopies(65, half), List.of()));
    assertRefused(Refusal.KEY_NOT_FOUND, txn(new Request.Missing()));
  }

  /** etcd#3920. */
  @Test
  void missingKeyHasNumbersButNoValue() {
    for (Target target : List.of(Target.VERSION, Target.CREATE, Target.MOD, Target.LEASE)) {
      Compare isZero = Compare.number(bytes("a"), target, Result.EQUAL, 0);
      assertThat(((Reply.Txn) run(new Request.Txn(List.of(isZero), List.of(), List.of()))))
          .isEqualTo(new Reply.Txn(start, true, List.of()));
    }
    Compare differs =
        new Compare(KeyRange.of(bytes("a")), Compare.Target.VALUE, Result.NOT_EQUAL, 0, bytes("1"));
    assertThat(run(new Request.Txn(List.of(differs), List.of(), List.of())))
        .isEqualTo(new Reply.Txn(start, false, List.of()));
  }

  @Test
  void conditionOnARangeMustHoldForEveryKey() {
    run(txn(put("a", "1"), put("b", "2")));
    run(put("b", "2"));
    for (long version = 1; version <= 2; version++) {
      Compare all = new Compare(ALL, Target.VERSION, Result.LESS, version + 1, bytes(""));
      assertThat(run(new Request.Txn(List.of(all), List.of(), List.of())))
          .isEqualTo(new Reply.Txn(start + 2, version == 2, List.of()));
    }
  }

  // --- leases

  /** etcd#6102: the key belongs to the lease of its last put. */
  @Test
  void revokedLeaseDeletesOnlyItsKeysInOneRevision() {
    run(new Request.LeaseGrant(LEASE, 1_000));
    run(new Request.LeaseGrant(OTHER_LEASE, 1_000));
    run(txn(put("a", "1", LEASE), put("b", "1", LEASE), put("c", "1", LEASE), put("d", "1")));
    run(txn(put("a", "2"), put("b", "2", OTHER_LEASE), put("d", "2", LEASE)));
    assertThat(run(new Request.LeaseRevoke(LEASE))).isEqualTo(new Reply.Done(start + 3));
    assertKeys(
        kv("a", "2", start + 1, start + 2, 2),
        new KeyValue(bytes("b"), bytes("2"), start + 1, start + 2, 2, OTHER_LEASE));
    assertThat(events(start + 3, start + 3))
        .containsExactly(
            new Event(
                kv("c", "", 0, start + 3, 0),
                new KeyValue(bytes("c"), bytes("1"), start + 1, start + 1, 1, LEASE)),
            new Event(
                kv("d", "", 0, start + 3, 0),
                new KeyValue(bytes("d"), bytes("2"), start + 1, start + 2, 2, LEASE)));
  }

  @Test
  void leaseWithoutKeysTakesNoRevision() {
    assertThat(run(new Request.LeaseGrant(LEASE, -1)))
        .isEqualTo(new Reply.LeaseGrant(start, LEASE, 2));
    assertRefused(Refusal.LEASE_EXISTS, new Request.LeaseGrant(LEASE, 1_000));
    assertRefused(Refusal.LEASE_TTL_TOO_LARGE, new Request.LeaseGrant(LEASE, 9_000_000_001L));
    assertThat(run(new Request.LeaseRevoke(LEASE))).isEqualTo(new Reply.Done(start));
    assertRefused(Refusal.LEASE_NOT_FOUND, new Request.LeaseRevoke(LEASE));
    assertRefused(Refusal.LEASE_NOT_FOUND, put("a", "1", LEASE));
  }
}
