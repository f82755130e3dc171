package conclave.server.capacity;

import conclave.protocol.tenant.TenantLimit;
import conclave.server.activity.Size;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Adds refusals and forecasts to successive readings of the limits. Not thread-safe. */
public final class LimitTracker {
  private static final long REFUSING_MS = 60_000;

  /** Surveys cost time and memory, so further forecasts name no place. */
  private static final int MAX_SURVEYED = 12;

  private static final int MAX_BRANCHES = 100;

  /** A forecast waits for this fraction of its window, in which surveys find the growing place. */
  private static final int SURVEY_DIVISOR = 60;

  /**
   * A limit and its use, as in {@link LimitUse}.
   *
   * @param places where the use lies; empty for a limit without a forecast
   */
  public record Reading(LimitKey key, long used, long most, List<Place> places) {}

  private static final class History {
    long refusals;
    long refusingUntilMs = Long.MIN_VALUE;
    @Nullable Forecast forecast;
    @Nullable GrowingPlace growing;
    long fillingSinceMs = Long.MAX_VALUE;
  }

  private final RefusalInbox inbox;
  private final Function<Place, List<Size>> survey;
  private Map<LimitKey, History> histories = Map.of();
  private int surveyed;

  /**
   * @param survey returns the size of a place, and then the largest ones in it
   */
  public LimitTracker(RefusalInbox inbox, Function<Place, List<Size>> survey) {
    this.inbox = inbox;
    this.survey = survey;
  }

  /**
   * Returns the state of the limits that were read, and of the branches that are refused.
   *
   * @param nowMs monotonic time
   */
  public List<LimitUse> update(List<Reading> readings, long nowMs) {
    Map<LimitKey, Long> refused = inbox.take();
    Stream<LimitKey> earlier =
        histories.entrySet().stream()
            .filter(each -> nowMs < each.getValue().refusingUntilMs)
            .map(Map.Entry::getKey);
    Stream<Reading> branches =
        Stream.concat(refused.keySet().stream(), earlier)
            .filter(key -> key.owner() == LimitKey.Owner.BRANCH)
            .distinct()
            .limit(MAX_BRANCHES)
            .map(key -> new Reading(key, -1, -1, List.of()));
    Map<LimitKey, History> next = new HashMap<>();
    List<LimitUse> uses = new ArrayList<>();
    surveyed = 0;
    for (Reading reading : Stream.concat(readings.stream(), branches).toList()) {
      History known = histories.get(reading.key);
      History history = known == null ? new History() : known;
      next.put(reading.key, history);
      long refusals = refused.getOrDefault(reading.key, 0L);
      history.refusals += refusals;
      history.refusingUntilMs = refusals > 0 ? nowMs + REFUSING_MS : history.refusingUntilMs;
      uses.add(
          new LimitUse(
              reading.key,
              reading.used,
              reading.most,
              history.refusals,
              nowMs < history.refusingUntilMs,
              filling(reading, history, nowMs)));
    }
    histories = next;
    return uses;
  }

  private LimitUse.@Nullable Filling filling(Reading reading, History history, long nowMs) {
    if (reading.places.isEmpty() || reading.most <= 0) {
      return null;
    }
    Forecast forecast = history.forecast == null ? new Forecast() : history.forecast;
    history.forecast = forecast;
    Forecast.Result result = forecast.add(nowMs, reading.used, reading.most);
    GrowingPlace growing = history.growing;
    history.growing = null;
    if (result == null) {
      history.fillingSinceMs = Long.MAX_VALUE;
      return null;
    }
    history.fillingSinceMs = Math.min(history.fillingSinceMs, nowMs);
    Place place = null;
    if (surveyed++ < MAX_SURVEYED) {
      growing = growing == null ? new GrowingPlace() : growing;
      history.growing = growing;
      boolean countsBytes = !reading.key.limit().equals(TenantLimit.ENTRIES.key());
      place = growing.find(reading.places, survey, countsBytes, result.windowMs(), nowMs);
    }
    return nowMs - history.fillingSinceMs < result.windowMs() / SURVEY_DIVISOR
        ? null
        : new LimitUse.Filling(result.secondsLeft(), place);
  }
}
