package conclave.keyspace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watchers that resume share one pass over the history. */
class BlockIndexTest {
  private static final KeyRange ALL = new KeyRange(new byte[1], new byte[1]);
  private static final int PIECE_EVENTS = 1_000;

  private Keyspace keyspace = Keyspace.EMPTY;
  private int pieces;

  private static byte[] key(int number) {
    return ("k" + number).getBytes(UTF_8);
  }

  private static Request.Operation put(int number) {
    return Request.Put.of(key(number), key(number));
  }

  private void run(Request request) {
    keyspace = keyspace.evaluate(request, Limits.DEFAULT, 0).next();
  }

  private List<Event> resume(KeyRange range, long from, int maxEvents) {
    List<Event> events = new ArrayList<>();
    for (long next = from; next <= keyspace.revision(); pieces++) {
      EventBatch batch = keyspace.events(range, next, maxEvents);
      assertThat(batch.nextRevision()).isGreaterThan(next);
      events.addAll(batch.events());
      next = batch.nextRevision();
    }
    return events;
  }

  @Test
  void onlyTheFirstWatcherReadsTheWholeHistory() {
    for (int i = 0; i < 20_000; i++) {
      run(put(i % 5_000));
    }

    assertThat(resume(KeyRange.of(key(-1)), 2, PIECE_EVENTS)).isEmpty();
    assertThat(pieces).as("pieces of the first watcher").isBetween(15, 25);

    pieces = 0;
    for (int watcher = 0; watcher < 5_000; watcher++) {
      assertThat(resume(KeyRange.of(key(watcher)), 2 + watcher, PIECE_EVENTS)).hasSize(4);
    }
    assertThat(pieces).as("pieces of all others").isLessThanOrEqualTo(2 * 5_000);
  }

  @Test
  void discardedChangesLeaveNothingInAnIndex() {
    IntStream.range(0, BlockIndex.EVENTS - 100).forEach(i -> run(put(0)));
    Keyspace committed = keyspace;
    for (int number : List.of(1, 2)) {
      keyspace = committed;
      IntStream.range(0, 200).forEach(i -> run(put(number)));

      assertThat(resume(KeyRange.of(key(number)), 2, PIECE_EVENTS)).hasSize(200);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void eachRangeHasItsPartOfAllEvents(int seed) {
    Random random = new Random(seed);
    for (int round = 0; round < 30; round++) {
      for (int i = random.nextInt(100); i >= 0; i--) {
        run(change(random));
      }
      if (random.nextInt(10) == 0) {
        run(new Request.Compact(keyspace.revision() - random.nextInt(700)));
      }
      long first = Math.max(1, keyspace.compactRevision());
      long from = random.nextBoolean() ? first : random.nextLong(first, keyspace.revision() + 1);
      List<Event> all = resume(ALL, from, Integer.MAX_VALUE);
      for (int i = 0; i < 4; i++) {
        KeyRange range = range(random);

        assertThat(resume(range, from, 1 << random.nextInt(12)))
            .isEqualTo(all.stream().filter(event -> range.contains(event.kv().key())).toList());
      }
    }
  }

  private static Request change(Random random) {
    int number = random.nextInt(3_000);
    return switch (random.nextInt(50)) {
      case 0 -> new Request.DeleteRange(range(random), false);
      case 1, 2, 3, 4, 5, 6, 7, 8 ->
          new Request.Txn(
              List.of(),
              IntStream.range(number, number + 100).mapToObj(BlockIndexTest::put).toList(),
              List.of());
      default -> put(number);
    };
  }

  private static KeyRange range(Random random) {
    int number = random.nextInt(1_000);
    return switch (random.nextInt(3)) {
      case 0 -> KeyRange.of(key(number));
      case 1 -> new KeyRange(key(number), new byte[1]);
      default -> new KeyRange(key(number), key(number + random.nextInt(20)));
    };
  }
}
