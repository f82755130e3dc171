package conclave.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import conclave.harness.Heap;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a keyspace has beyond etcd's API, and where etcd had bugs. */
class KeyspaceTest {
  private static final KeyRange ALL = new KeyRange(new byte[1], new byte[1]);

  private Keyspace keyspace = Keyspace.EMPTY;
  private long nowMs = 1_000;

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private Reply run(Request request) {
    return run(request, Limits.DEFAULT);
  }

  private Reply run(Request request, Limits limits) {
    Evaluation evaluation = keyspace.evaluate(request, limits, nowMs);
    keyspace = evaluation.next();
    return evaluation.reply();
  }

  private void put(String key, String value) {
    run(Request.Put.of(bytes(key), bytes(value)));
  }

  private void delete(String key) {
    run(new Request.DeleteRange(KeyRange.of(bytes(key)), false));
  }

  @Test
  void deletionOfARangeMakesNoObjectForEachKey() {
    int count = 20_000;
    for (int i = 0; i < count; i++) {
      put("k" + i, "v");
    }
    Request request = new Request.DeleteRange(new KeyRange(bytes("k1"), bytes("k9")), false);
    keyspace.evaluate(request, Limits.DEFAULT, nowMs);

    ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long beforeBytes = thread.getCurrentThreadAllocatedBytes();
    run(request);
    long bytes = thread.getCurrentThreadAllocatedBytes() - beforeBytes;

    assertThat(bytes / (count - keyspace.keyCount())).isLessThan(24);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10_000})
  void compactionAtADeletionReleasesAllButTheNames(int valueBytes) {
    for (int i = 100; i < 500; i++) {
      put("k" + i, "v".repeat(valueBytes));
    }
    run(new Request.DeleteRange(ALL, false));
    run(new Request.Compact(keyspace.revision()));

    assertThat(keyspace.historyBytes()).isLessThan(400 * 32);
    assertThat(Images.of(keyspace).length).isLessThan(400 * 80);
    assertThat(Images.reload(keyspace).historyBytes()).isEqualTo(keyspace.historyBytes());
  }

  @Test
  void compactedRevisionKeepsItsEventsInAnImage() {
    for (int i = 100; i < 500; i++) {
      put("k" + i, "v" + i);
    }
    List<Request.Operation> operations =
        List.of(
            Request.Put.of(bytes("k250"), bytes("changed")),
            new Request.DeleteRange(new KeyRange(bytes("k3"), bytes("k4")), false),
            new Request.DeleteRange(new KeyRange(bytes("k1"), bytes("k2")), false),
            Request.Put.of(bytes("a"), bytes("new")));
    run(new Request.Txn(List.of(), operations, List.of()));
    long revision = keyspace.revision();
    List<Event> expected =
        keyspace.events(ALL, revision, 1).events().stream()
            .map(event -> new Event(event.kv(), null))
            .toList();
    put("k250", "later");
    run(new Request.Compact(revision));

    for (Keyspace each : List.of(keyspace, Images.reload(keyspace))) {
      assertThat(each.events(ALL, revision, 1).events()).isEqualTo(expected);
      assertThat(each.events(KeyRange.of(bytes("k150")), revision, 1).events()).hasSize(1);
      assertThat(Images.of(each)).isEqualTo(Images.of(keyspace));
    }
  }

  /** An image has a deletion for each key, so the reloaded events are no views. */
  @Test
  void eventsOfLargeDeletionsEqualThoseOfSingleOnes() {
    for (int i = 100; i < 500; i++) {
      put("k" + i, "v" + i);
    }
    List<Request.Operation> operations =
        List.of(
            Request.Put.of(bytes("a"), bytes("first")),
            new Request.DeleteRange(new KeyRange(bytes("k3"), bytes("k4")), false),
            Request.Put.of(bytes("k25"), bytes("between")),
            new Request.DeleteRange(new KeyRange(bytes("k1"), bytes("k2")), false));
    run(new Request.Txn(List.of(), operations, List.of()));
    long revision = keyspace.revision();
    run(new Request.DeleteRange(ALL, false));
    Keyspace reloaded = Images.reload(keyspace);

    assertThat(keyspace.events(ALL, revision, 1).events()).hasSize(202);
    assertThat(keyspace.digest()).isEqualTo(Keyspace.EMPTY.digest());
    assertThat(keyspace.sizeBytes()).isEqualTo(Keyspace.EMPTY.sizeBytes());
    for (KeyRange range :
        List.of(
            ALL,
            KeyRange.of(bytes("k150")),
            KeyRange.of(bytes("k15")),
            new KeyRange(bytes("k150"), bytes("k350")),
            new KeyRange(bytes("k350"), bytes("k150")),
            new KeyRange(bytes("k399"), new byte[1]))) {
      assertThat(keyspace.events(range, revision, 1_000))
          .isEqualTo(reloaded.events(range, revision, 1_000));
    }
  }

  /** An image has a deletion for each key, so its reader checks the result one by one. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void manyKeysOfLeasesAreDeletedWithoutACopyOfNodesForEach(boolean revokes) {
    int count = 6_000;
    run(new Request.LeaseGrant(1, 10));
    run(new Request.LeaseGrant(2, 10));
    for (int i = 0; i < count; i++) {
      run(new Request.Put(bytes("k" + i), bytes("v"), i % 3, false, false, false));
    }
    run(new Request.Compact(keyspace.revision()));
    Request request =
        revokes
            ? new Request.LeaseRevoke(1)
            : new Request.DeleteRange(new KeyRange(bytes("k"), bytes("k4")), false);
    keyspace.evaluate(request, Limits.DEFAULT, nowMs);

    ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long beforeBytes = thread.getCurrentThreadAllocatedBytes();
    run(request);
    long bytes = thread.getCurrentThreadAllocatedBytes() - beforeBytes;

    int deleted = count - keyspace.keyCount();
    assertThat(deleted).isEqualTo(revokes ? 2_000 : 3_334);
    assertThat(bytes).isLessThan(600L * deleted);
    Keyspace reloaded = Images.reload(keyspace);
    assertThat(reloaded.keyList()).isEqualTo(keyspace.keyList());
    for (long lease : List.of(1L, 2L)) {
      assertThat(keyspace.keysOfLease(lease))
          .containsExactlyElementsOf(reloaded.keysOfLease(lease));
    }
  }

  // --- history

  /**
   * etcd#18089, etcd#19179: a watch from the compacted revision has missed its deletion; and
   * etcd#16693: the revision went back after a restart.
   */
  @Test
  void deletionAtTheCompactedRevisionCanBeWatchedAndSurvivesARestart() {
    put("a", "1");
    delete("a");
    run(new Request.Compact(3));
    for (Keyspace each : List.of(keyspace, Images.reload(keyspace))) {
      Event deletion = new Event(KeyValue.deleted(bytes("a"), 3), null);
      assertThat(each.events(ALL, 3, 10)).isEqualTo(new EventBatch(List.of(deletion), 4));
      assertThat(each.events(ALL, 2, 10)).isNull();
      assertThat(each.revision()).isEqualTo(3);
      assertThat(each.compactRevision()).isEqualTo(3);
    }
  }

  /** etcd#20221: a member that lagged sent older events to a watch from a future revision. */
  @Test
  void watchFromAFutureRevisionGetsNothingOlder() {
    put("a", "1");
    assertThat(keyspace.events(ALL, 5, 10)).isEqualTo(new EventBatch(List.of(), 5));
    put("a", "2");
    assertThat(keyspace.events(ALL, 5, 10)).isEqualTo(new EventBatch(List.of(), 5));
  }

  @Test
  void batchEndsWithARevisionAndOnlyThere() {
    put("a", "1");
    Request.Operation b = Request.Put.of(bytes("b"), bytes("1"));
    Request.Operation c = Request.Put.of(bytes("c"), bytes("1"));
    run(new Request.Txn(List.of(), List.of(b, c), List.of()));
    put("d", "1");
    assertThat(keyspace.events(ALL, 1, 2).events()).hasSize(3);
    assertThat(keyspace.events(ALL, 1, 2).nextRevision()).isEqualTo(4);
    KeyRange onlyD = KeyRange.of(bytes("d"));
    assertThat(keyspace.events(onlyD, 2, 1)).isEqualTo(new EventBatch(List.of(), 3));
    assertThat(keyspace.events(onlyD, 4, 1).events()).hasSize(1);
  }

  @Test
  void historyIsLimitedByMemory() {
    put("a", "x".repeat(1_000_000));
    for (int i = 0; i < 10; i++) {
      put("a", "1");
    }
    assertThat(keyspace.compactionDue(2_000_000)).isZero();
    assertThat(keyspace.historyBytes()).isBetween(1_000_000L, 1_020_000L);
    assertThat(keyspace.compactionDue(500_000)).as("after the large value").isEqualTo(4);
    assertThat(Images.reload(keyspace).compactionDue(500_000)).isEqualTo(4);
    run(new Request.Compact(4));
    assertThat(keyspace.historyBytes()).isLessThan(20_000);
    assertThat(keyspace.compactionDue(500_000)).isZero();
    assertThat(keyspace.compactionDue(1)).isEqualTo(keyspace.revision());
  }

  /** The leader's clock may be behind that of the one before. */
  @Test
  void historyIsInTheOrderOfTime() {
    put("a", "1");
    nowMs -= 500;
    put("a", "2");
    assertThat(keyspace.history().lastBefore(1_000)).isZero();
  }

  // --- members

  /** etcd#4914, etcd#14325: hashes differed while members compacted. */
  @Test
  void hashDependsOnlyOnTheKeysAtItsRevision() {
    put("a", "1");
    put("b", "1");
    RevisionHash hash = keyspace.hashAt(0);
    delete("a");
    assertThat(keyspace.hashAt(4).hash()).isNotEqualTo(hash.hash());
    assertThat(keyspace.hashAt(3)).isEqualTo(hash);
    run(new Request.Compact(3));
    assertThat(keyspace.hashAt(3)).isEqualTo(new RevisionHash(hash.hash(), 3, 3));
    assertThat(keyspace.hashAt(2)).isNull();
    assertThat(keyspace.hashAt(5)).isNull();
  }

  /** etcd#13766: a member that had lost changes continued, and served wrong data for weeks. */
  @Test
  void divergedMemberDoesNotContinue() {
    put("a", "1");
    Keyspace other = keyspace;
    put("a", "2");
    Change next =
        keyspace.evaluate(Request.Put.of(bytes("b"), bytes("1")), Limits.DEFAULT, 1).change();
    assertThatThrownBy(() -> other.apply(next, 1)).hasMessageContaining("revision=3 expected=4");
    Change sameRevision = new Change(3, next.digest(), next.effect());
    assertThatThrownBy(() -> other.apply(sameRevision, 1)).hasMessageContaining("digest=");
  }

  @Test
  void firstMemberDeterminesTheIdOfTheEnsemble() {
    run(new Request.Advertise(7, 1, "http://a:1"));
    run(new Request.Advertise(8, 2, "http://b:1"));
    run(new Request.Advertise(8, 1, "http://a:2"));
    assertThat(keyspace.revision()).isEqualTo(1);
    Keyspace copy = Images.reload(keyspace);
    assertThat(copy.clusterId()).isEqualTo(7);
    assertThat(copy.clientUrl(1)).isEqualTo("http://a:2");
    assertThat(copy.clientUrl(2)).isEqualTo("http://b:1");
    assertThat(copy.clientUrl(3)).isNull();
  }

  @Test
  void leadersLimitsApplyToAllMembers() {
    Request grant = new Request.LeaseGrant(5, 1);
    Evaluation evaluation =
        keyspace.evaluate(grant, new Limits(128, 100, 100_000, Long.MAX_VALUE, 9), 1);
    assertThat(keyspace.reply(grant, evaluation.change())).isEqualTo(new Reply.LeaseGrant(1, 5, 9));
    Request put = Request.Put.of(bytes("a"), bytes("1"));
    Change refused = keyspace.evaluate(put, new Limits(128, 100, 100_000, 0, 2), 1).change();
    assertThat(keyspace.reply(put, refused)).isEqualTo(new Reply.Refused(Refusal.NO_SPACE));
    Keyspace full = keyspace.apply(refused, 1);
    assertThat(full.revision()).isEqualTo(1);
    assertThat(full.hasSpaceAlarm()).isTrue();
    assertThat(Images.reload(full).hasSpaceAlarm()).isTrue();
  }

  /** A transaction can touch 128 large values; an entry of the log can't contain them. */
  @Test
  void unchangedValuesAreNotLogged() {
    put("a", "x".repeat(1_000_000));
    Request touch = new Request.Put(bytes("a"), bytes(""), 0, false, true, false);
    Evaluation evaluation = keyspace.evaluate(touch, Limits.DEFAULT, 1);
    JuteWriter out = new JuteWriter();
    evaluation.change().write(out);
    assertThat(out.length()).isLessThan(50);
    Keyspace next = keyspace.apply(evaluation.change(), 1);
    assertThat(next.hashAt(0)).isEqualTo(evaluation.next().hashAt(0));
    assertThat(next.sizeBytes()).isGreaterThan(1_000_000);
  }

  /** Each put takes more bytes in the log than in the request. */
  @Test
  void changeIsNotLargerThanAnEntryOfTheLog() {
    Limits limits = new Limits(128, 100, 40, Long.MAX_VALUE, 2);
    Request.Operation a = Request.Put.of(bytes("a"), bytes("1"));
    Request.Operation b = Request.Put.of(bytes("b"), bytes("1"));
    Request.Operation delete = new Request.DeleteRange(KeyRange.of(bytes("a")), false);
    assertThat(run(new Request.Txn(List.of(), List.of(a, b), List.of()), limits))
        .isInstanceOf(Reply.Txn.class);
    assertThat(run(new Request.Txn(List.of(), List.of(delete, b, a), List.of()), limits))
        .isEqualTo(new Reply.Refused(Refusal.DUPLICATE_KEY));
    Request.Operation c = Request.Put.of(bytes("c"), bytes("1"));
    assertThat(run(new Request.Txn(List.of(), List.of(delete, b, c), List.of()), limits))
        .isEqualTo(new Reply.Refused(Refusal.REQUEST_TOO_LARGE));
    assertThat(keyspace.revision()).isEqualTo(2);
  }

  // --- quota

  @Test
  void fullKeyspaceCanOnlyShrinkUntilTheAlarmIsCleared() {
    put("a", "x".repeat(10_000));
    put("b", "1");
    Limits limits = new Limits(128, 100, 100_000, 10_000, 2);
    Reply full = new Reply.Refused(Refusal.NO_SPACE);
    Request replace = Request.Put.of(bytes("b"), bytes("2"));
    assertThat(run(replace, limits)).isInstanceOf(Reply.Put.class);
    assertThat(keyspace.hasSpaceAlarm()).isFalse();
    assertThat(run(Request.Put.of(bytes("c"), bytes("1")), limits)).isEqualTo(full);
    assertThat(keyspace.hasSpaceAlarm()).isTrue();
    assertThat(run(replace, limits)).isEqualTo(full);
    assertThat(run(new Request.LeaseGrant(1, 1), limits)).isEqualTo(full);
    assertThat(run(new Request.DeleteRange(KeyRange.of(bytes("a")), false), limits))
        .isInstanceOf(Reply.DeleteRange.class);
    assertThat(run(new Request.Compact(keyspace.revision()), limits))
        .isInstanceOf(Reply.Done.class);
    assertThat(run(replace, limits)).isEqualTo(full);
    run(new Request.Alarm(false), limits);
    assertThat(run(replace, limits)).isInstanceOf(Reply.Put.class);
    delete("b");
    assertThat(keyspace.sizeBytes()).isZero();
  }

  @Test
  void historyHasWhatTheKeysLeaveOfTheQuota() {
    Limits limits = Limits.DEFAULT.within(80_000_000, 1_000_000);
    assertThat(limits.historyBytes(0)).isEqualTo(80_000_000);
    assertThat(limits.historyBytes(50_000_000)).isEqualTo(30_000_000);
    assertThat(limits.historyBytes(80_000_000)).isEqualTo(10_000_000);
    assertThat(Limits.DEFAULT.historyBytes(0)).isEqualTo(256 << 20);
  }

  /** Otherwise 128 conditions on all keys would stop the leader for seconds. */
  @Test
  void transactionVisitsALimitedNumberOfKeys() {
    put("a", "1");
    put("b", "1");
    Limits limits = new Limits(128, 4, 100_000, Long.MAX_VALUE, 2);
    Compare exist = new Compare(ALL, Compare.Target.VERSION, Compare.Result.GREATER, 0, bytes(""));
    Request.Operation view = Request.Range.of(ALL);
    Request.Sort descending = new Request.Sort(Request.Sort.Target.KEY, Request.Sort.Order.DESCEND);
    Request.Operation sorted =
        new Request.Range(ALL, 0, 0, descending, Request.Filter.NONE, false, false);
    Reply refused = new Reply.Refused(Refusal.REQUEST_TOO_LARGE);
    assertThat(run(new Request.Txn(List.of(exist, exist), List.of(view, view), List.of()), limits))
        .isInstanceOf(Reply.Txn.class);
    assertThat(run(new Request.Txn(List.of(exist, exist, exist), List.of(), List.of()), limits))
        .isEqualTo(refused);
    assertThat(run(new Request.Txn(List.of(exist, exist), List.of(sorted), List.of()), limits))
        .isEqualTo(refused);
  }

  // --- snapshots

  @Test
  void damagedImageIsMalformed() {
    put("a", "1");
    run(new Request.LeaseGrant(5, 100));
    run(new Request.Put(bytes("b"), bytes("1"), 5, false, false, false));
    put("c", "1");
    run(new Request.Compact(4));
    delete("a");
    byte[] good = Images.of(keyspace);
    for (int length = 0; length < good.length; length++) {
      byte[] cut = Arrays.copyOf(good, length);
      assertThatThrownBy(() -> load(cut)).isInstanceOf(MalformedRecordException.class);
    }
    Random random = new Random(1);
    int malformed = 0;
    for (int i = 0; i < 20_000; i++) {
      byte[] bad = good.clone();
      bad[random.nextInt(bad.length)] ^= (byte) (1 + random.nextInt(255));
      try {
        assertThat(load(bad).digest()).isEqualTo(keyspace.digest());
      } catch (MalformedRecordException expected) {
        malformed++;
      }
    }
    assertThat(malformed).isGreaterThan(10_000);
  }

  private static Keyspace load(byte[] image) {
    ImageReader reader = new ImageReader();
    reader.read(new JuteReader(image));
    return reader.finish();
  }

  /** The estimate is what quota and history are limited by. */
  @Test
  @Tag("full")
  void memoryOfAKeyIsWhatIsEstimated() {
    int count = 100_000;
    long before = Heap.liveBytes();
    for (int i = 0; i < count; i++) {
      run(Request.Put.of(bytes("/registry/pods/" + (1_000_000 + i)), new byte[100]));
      if (i % 1_000 == 999) {
        run(new Request.Compact(keyspace.revision()));
      }
    }
    double perKey = (double) (Heap.liveBytes() - before) / count;
    assertThat(perKey).isBetween(0.8 * keyspace.sizeBytes() / count, 240.0);
  }

  @Test
  void memoryOfALeaseIncludesTheLeadersTimer() {
    long before = Heap.liveBytes();
    for (int id = 1; id <= 50_000; id++) {
      run(new Request.LeaseGrant(id, 60));
    }
    LeaseExpiry expiry = new LeaseExpiry(keyspace.leaseList(), 1000, (renewedMs, ttlMs) -> 0, 0);

    assertThat((double) (Heap.liveBytes() - before) / keyspace.sizeBytes()).isBetween(0.75, 1.15);
    assertThat(expiry.remainingMs(1, 0)).isPositive();
  }

  @Test
  @Tag("full")
  void memoryOfTheHistoryIsEstimatedForScatteredWrites() {
    int keys = 30_000;
    for (int i = 0; i < keys; i++) {
      put("key" + i, "");
    }
    run(new Request.Compact(keyspace.revision()));
    Random random = new Random(1);
    long before = Heap.liveBytes();
    for (int i = 0; i < 1000; i++) {
      List<Request.Operation> puts =
          random
              .ints(0, keys)
              .distinct()
              .limit(20)
              .<Request.Operation>mapToObj(key -> Request.Put.of(bytes("key" + key), new byte[0]))
              .toList();
      run(new Request.Txn(List.of(), puts, List.of()));
    }

    assertThat((double) (Heap.liveBytes() - before) / keyspace.historyBytes())
        .isBetween(0.75, 1.15);
  }

  static void assertSizesOfPrefixes(Keyspace keyspace) {
    List<KeyValue> all = List.copyOf(keyspace.keyList());
    for (int i = 0; i < all.size(); i += 1 + all.size() / 10) {
      for (int length = 0; length <= all.get(i).key().length; length++) {
        byte[] prefix = Arrays.copyOf(all.get(i).key(), length);
        List<KeyValue> inside =
            all.stream()
                .filter(kv -> kv.key().length >= prefix.length)
                .filter(kv -> Arrays.equals(Arrays.copyOf(kv.key(), prefix.length), prefix))
                .toList();
        assertThat(keyspace.sizeOfPrefix(prefix))
            .isEqualTo(
                new Keyspace.Size(
                    inside.size(), inside.stream().mapToLong(Keyspace::sizeBytes).sum()));
      }
    }
  }

  @Test
  void sizesOfPrefixesFollowChangesOfADeepTree() {
    Random random = new Random(1);
    Keyspace keys = Keyspace.EMPTY;
    for (int i = 1; i <= 6000; i++) {
      byte[] key = {(byte) (254 + random.nextInt(3)), (byte) random.nextInt(), (byte) i};
      Request request =
          i % 40 == 0
              ? new Request.DeleteRange(
                  new KeyRange(key, new byte[] {key[0], (byte) (key[1] + 2)}), false)
              : i % 1000 == 1
                  ? new Request.LeaseGrant(1, 60)
                  : i % 1000 == 999
                      ? new Request.LeaseRevoke(1)
                      : new Request.Put(
                          key, new byte[i % 50], i % 3 == 0 ? 1 : 0, false, false, false);
      keys = keys.evaluate(request, Limits.DEFAULT, i).next();
      if (i % 1500 == 0) {
        assertSizesOfPrefixes(keys);
      }
    }
    assertThat(keys.keyCount()).isGreaterThan(32 * 32);
  }
}
