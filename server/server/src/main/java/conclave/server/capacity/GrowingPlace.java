package conclave.server.capacity;

import conclave.report.Api;
import conclave.server.activity.Growth;
import conclave.server.activity.Size;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the path or prefix that grows, from repeated surveys of some places. Not thread-safe. */
final class GrowingPlace {
  /** A survey reads every key. So many keys delay the next one by a millisecond. */
  private static final int KEYS_PER_MS = 50;

  /** A place is named in place of its ancestor if it has this share of the growth. */
  private static final double MOSTLY = 0.6;

  /** Below this share of all growth, a place is only one of many. */
  private static final double NOTABLE = 0.25;

  private final Map<Api, Growth> growth = new EnumMap<>(Api.class);
  private long nextMs = Long.MIN_VALUE;
  private @Nullable Place found;

  /** Surveys the places if that is due, and returns the deepest one with most of the growth. */
  @Nullable Place find(
      List<Place> places,
      Function<Place, List<Size>> survey,
      boolean countsBytes,
      long windowMs,
      long nowMs) {
    if (nowMs < nextMs) {
      return found;
    }
    nextMs = nowMs;
    long nowNanos = TimeUnit.MILLISECONDS.toNanos(nowMs);
    Comparator<Growth.Change> byWindow =
        Comparator.comparingLong(change -> Math.abs(1000 * change.seconds() - windowMs));
    Map<Place, Long> rises = new HashMap<>();
    for (Api api : Api.values()) {
      List<List<Size>> lists = places.stream().filter(at -> at.api() == api).map(survey).toList();
      if (api == Api.KEYS) {
        nextMs +=
            lists.stream().flatMap(list -> list.stream().limit(1)).mapToLong(Size::count).sum()
                / KEYS_PER_MS;
      }
      Growth surveys = growth.computeIfAbsent(api, _ -> new Growth());
      surveys.add(lists.stream().flatMap(List::stream).toList(), nowNanos);
      for (Growth.Trend trend : surveys.trends(nowNanos)) {
        Place place = new Place(api, trend.size().path());
        trend.changes().stream()
            .min(byWindow)
            .ifPresent(change -> rises.put(place, countsBytes ? change.bytes() : change.count()));
      }
    }
    found = deepest(rises);
    return found;
  }

  private static @Nullable Place deepest(Map<Place, Long> rises) {
    long total = rises.isEmpty() ? 0 : Collections.max(rises.values());
    rises.keySet().removeIf(place -> place.path().isEmpty() || place.path().equals("/"));
    long most = rises.isEmpty() ? 0 : Collections.max(rises.values());
    return rises.entrySet().stream()
        .filter(each -> most > Math.max(0, NOTABLE * total) && each.getValue() >= MOSTLY * most)
        .map(Map.Entry::getKey)
        .max(Comparator.comparingInt((Place at) -> at.path().length()).thenComparing(Place::path))
        .orElse(null);
  }
}
