package conclave.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeSearchTest {
  private static final long HOUR_MS = 3_600_000;

  private static TimeSearch.Result search(long atHour, long nowHour, long[] hours) {
    TimeSearch search = new TimeSearch(atHour * HOUR_MS, nowHour * HOUR_MS);
    for (int i = 0; i < hours.length; i++) {
      search.add(i + 1, hours[i] * HOUR_MS);
    }
    return search.result();
  }

  /** The search is for hour 5, and this machine has hour 10. */
  @ParameterizedTest
  @CsvSource({
    "1 2 6 7, 2",
    "1 2 5, 3",
    "3 1 2 8 7, 3",
    "1 2 6 99, 2",
    "6 7, before",
    "1 99 2 3 6, 0x1 0x4",
    "1 6 7 0, 0x1 0x4",
    "1 98 99 7, 0x1 0x3",
    "6 0 7, 0x2"
  })
  void aTimeHasOnePlaceOrIsRefusedWithAllOfThem(String hours, String expected) {
    long[] times = Pattern.compile(" ").splitAsStream(hours).mapToLong(Long::parseLong).toArray();
    TimeSearch.Result result = search(5, 10, times);
    String found =
        result instanceof TimeSearch.Found one
            ? Long.toString(one.last().zxid())
            : result instanceof TimeSearch.Ambiguous many
                ? Pattern.compile("0x\\w+")
                    .matcher(many.reason())
                    .results()
                    .map(MatchResult::group)
                    .collect(Collectors.joining(" "))
                : "before";
    assertThat(found).isEqualTo(expected);
  }

  /** Transaction N has happened at hour N. */
  @Test
  void wrongTimesMoveTheResultOnlyAcrossTheTransactionsThatHaveThem() {
    Random random = new Random(1);
    for (int round = 0; round < 20_000; round++) {
      long[] hours = new long[12];
      for (int i = 0; i < hours.length; i++) {
        hours[i] = random.nextInt(6) == 0 ? random.nextInt(40) - 10 : i + 1;
      }
      int at = 1 + random.nextInt(hours.length);
      if (search(at, 20, hours) instanceof TimeSearch.Found found) {
        int zxid = (int) found.last().zxid();
        assertThat(zxid == hours.length ? 0 : hours[zxid]).isLessThanOrEqualTo(20);
        for (int i = Math.min(zxid, at); i < Math.max(zxid, at); i++) {
          assertThat(hours[i]).isNotEqualTo(i + 1);
        }
      }
    }
  }
}
