package conclave.server.activity;

import conclave.server.activity.RequestTimes.Stage;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A request that has taken longer than {@code slowRequestMs}.
 *
 * @param path of the first operation, if it has several; empty for none
 * @param waitsMs without the causes that took less than a millisecond
 */
public record SlowRequest(
    Origin client, String operation, String path, Span total, Map<Wait, Long> waitsMs) {

  /** Gives each moment of a request to the first stage that contains it. */
  static Map<Wait, Long> divide(Span total, List<Stage> stages) {
    long[] offsets =
        stages.stream()
            .flatMapToLong(each -> LongStream.of(each.span().fromNanos(), each.span().untilNanos()))
            .map(nanos ->
                Math.max(
                    0, Math.min(nanos - total.fromNanos(), total.untilNanos() - total.fromNanos())))
            .sorted()
            .toArray();
    Map<Wait, Long> waits = new EnumMap<>(Wait.class);
    for (int i = 1; i < offsets.length; i++) {
      long beginNanos = total.fromNanos() + offsets[i - 1];
      long nanos = offsets[i] - offsets[i - 1];
      stages.stream()
          .filter(each -> each.span().contains(beginNanos))
          .findFirst()
          .ifPresent(each -> waits.merge(each.cause(), nanos, Long::sum));
    }
    waits.replaceAll((cause, nanos) -> nanos / 1_000_000);
    waits.values().removeIf(ms -> ms == 0);
    return waits;
  }

  public long durationMs() {
    return total.millis();
  }

  String describe() {
    String waits =
        waitsMs.entrySet().stream()
            .sorted(Map.Entry.<Wait, Long>comparingByValue().reversed())
            .map(each ->
                each.getKey().name().toLowerCase(Locale.ROOT) + " " + each.getValue() + " ms")
            .collect(Collectors.joining(", "));
    return "%s from %s took %s ms (%s)"
        .formatted(
            (operation + " " + Names.printable(path)).strip(),
            client.describe(),
            durationMs(),
            waits);
  }
}
