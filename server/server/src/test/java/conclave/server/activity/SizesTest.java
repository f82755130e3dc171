package conclave.server.activity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.keyspace.KeyValue;
import conclave.keyspace.Keyspace;
import conclave.keyspace.Limits;
import conclave.keyspace.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SizesTest {
  @Test
  void sumsOfPrefixesEqualThoseOfTheirKeys() {
    SplittableRandom random = new SplittableRandom(1);
    Keyspace keyspace = Keyspace.EMPTY;
    for (int i = 0; i < 400; i++) {
      String key =
          random
              .ints(random.nextInt(1, 8), 0, 4)
              .mapToObj(c -> "/ab.".substring(c, c + 1))
              .collect(Collectors.joining());
      Request put = Request.Put.of(key.getBytes(UTF_8), new byte[random.nextInt(100)]);
      keyspace = keyspace.evaluate(put, Limits.DEFAULT, 0).next();
    }
    for (String prefix : List.of("", "/", "a", "a/", "/a/", "none")) {
      for (int depth = 1; depth <= 3; depth++) {
        List<Size> expected = slowly(keyspace, prefix, depth);
        assertThat(
                KeySizes.largest(
                    keyspace, prefix.getBytes(UTF_8), new SizeQuery(depth, 10_000, true)))
            .isEqualTo(expected);
        assertThat(
                KeySizes.largest(keyspace, prefix.getBytes(UTF_8), new SizeQuery(depth, 3, true))
                    .stream()
                    .map(Size::bytes)
                    .toList())
            .isEqualTo(expected.stream().limit(4).map(Size::bytes).toList());
      }
    }
  }

  private static List<Size> slowly(Keyspace keyspace, String prefix, int depth) {
    Map<String, Size> sums = new HashMap<>();
    Size total = new Size(prefix, 0, 0);
    for (KeyValue kv : keyspace.keyList()) {
      String key = new String(kv.key(), UTF_8);
      if (key.startsWith(prefix)) {
        long bytes = Keyspace.sizeBytes(kv);
        total = new Size(prefix, total.count() + 1, total.bytes() + bytes);
        IntStream.rangeClosed(prefix.length() + 1, key.length())
            .filter(end -> end == key.length() || end > 1 && key.charAt(end - 1) == '/')
            .limit(depth)
            .mapToObj(end -> new Size(key.substring(0, end), 1, bytes))
            .forEach(one ->
                sums.merge(
                    one.path(),
                    one,
                    (a, b) -> new Size(a.path(), a.count() + 1, a.bytes() + bytes)));
      }
    }
    return Stream.concat(Stream.of(total), sums.values().stream().sorted(Size.LARGEST_FIRST))
        .toList();
  }

  @Test
  void sizesAreKeptForEachHourOfADay() {
    long minuteNanos = 60_000_000_000L;
    Growth growth = new Growth();
    for (long minute = 0; minute <= 1_440; minute++) {
      growth.add(List.of(new Size("/clock", minute, 0)), minute * minuteNanos);
    }
    for (long minute = 0; minute <= 1_440; minute += 60) {
      assertThat(growth.trends(minute * minuteNanos).get(0).size().count())
          .isBetween(minute - 45, minute + 45);
    }
  }
}
