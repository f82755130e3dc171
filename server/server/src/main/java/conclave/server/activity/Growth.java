package conclave.server.activity;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Compares the largest subtrees or prefixes with earlier surveys of them. Not thread-safe. */
public final class Growth {
  public static final SizeQuery SURVEY = new SizeQuery(8, 100, false);

  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long MAX_GAP_NANOS = 90 * MINUTE_NANOS;

  /** How far the changes look back, at most. */
  private static final List<Duration> WINDOWS =
      List.of(Duration.ofMinutes(1), Duration.ofHours(1), Duration.ofDays(1));

  /** The difference to a survey that was made so many seconds earlier. */
  public record Change(long seconds, long count, long bytes) {}

  /**
   * @param changes the shortest time first
   */
  public record Trend(Size size, List<Change> changes) {}

  private record Survey(long atNanos, Map<String, Size> sizes) {
    /** A subtree that is missing in a full list was no larger than the smallest in it. */
    Size earlierOf(Size now) {
      Size known = sizes.get(now.path());
      if (known != null) {
        return known;
      }
      long most =
          sizes.size() <= SURVEY.limit()
              ? 0
              : sizes.values().stream().mapToLong(Size::bytes).min().orElse(0);
      double share = Math.min(1, (double) most / Math.max(1, now.bytes()));
      return new Size(now.path(), Math.round(share * now.count()), Math.round(share * now.bytes()));
    }
  }

  /** The oldest comes first. The older they are, the further they are apart. */
  private final List<Survey> surveys = new ArrayList<>();

  public void add(List<Size> sizes, long nowNanos) {
    Map<String, Size> before = surveys.isEmpty() ? Map.of() : last().sizes();
    Map<String, Size> byPath = new LinkedHashMap<>();
    for (Size size : sizes) {
      // Surveys share the strings of their paths.
      String path = before.getOrDefault(size.path(), size).path();
      if (path.length() <= Names.MAX_LENGTH) {
        byPath.put(path, new Size(path, size.count(), size.bytes()));
      }
    }
    surveys.add(new Survey(nowNanos, byPath));
    for (int i = surveys.size() - 2; i > 0; i--) {
      long gapNanos = surveys.get(i + 1).atNanos() - surveys.get(i - 1).atNanos();
      if (gapNanos <= MAX_GAP_NANOS
          && gapNanos <= Math.max(MINUTE_NANOS, nowNanos - surveys.get(i).atNanos()) / 2) {
        surveys.remove(i);
      }
    }
    while (surveys.size() > 1
        && nowNanos - surveys.get(1).atNanos() >= WINDOWS.get(WINDOWS.size() - 1).toNanos()) {
      surveys.remove(0);
    }
  }

  private Survey last() {
    return surveys.get(surveys.size() - 1);
  }

  public List<Trend> trends(long atNanos) {
    if (surveys.isEmpty()) {
      return List.of();
    }
    Survey now = nearest(atNanos);
    List<Survey> earlier =
        WINDOWS.stream()
            .map(window -> nearest(now.atNanos() - window.toNanos()))
            .filter(each -> each.atNanos() != now.atNanos())
            .distinct()
            .toList();
    return now.sizes().values().stream()
        .map(size ->
            new Trend(
                size, earlier.stream().map(then -> change(then, now.atNanos(), size)).toList()))
        .toList();
  }

  private Survey nearest(long nanos) {
    return Collections.min(
        surveys, Comparator.comparingLong(each -> Math.abs(nanos - each.atNanos())));
  }

  private static Change change(Survey then, long nowNanos, Size now) {
    Size before = then.earlierOf(now);
    long seconds = Math.max(1, Math.round((nowNanos - then.atNanos()) / 1e9));
    return new Change(seconds, now.count() - before.count(), now.bytes() - before.bytes());
  }
}
