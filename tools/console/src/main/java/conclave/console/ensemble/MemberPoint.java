package conclave.console.ensemble;

import conclave.recipes.json.Json;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One member's figures in a point of the charts, without those that it hasn't reported. */
record MemberPoint(String server, Map<Series, Number> values) {
  static MemberPoint of(MemberGrowth growth, long elapsedMs) {
    Map<Series, Number> values = new EnumMap<>(Series.class);
    for (Series series : Series.values()) {
      Number value = series.read(growth, elapsedMs);
      if (value != null) {
        values.put(series, value);
      }
    }
    return new MemberPoint(growth.now().address(), values);
  }

  /** Returns the higher value of each series. */
  MemberPoint peak(MemberPoint other) {
    Map<Series, Number> peaks = new EnumMap<>(values);
    other.values.forEach((series, value) -> peaks.merge(series, value, MemberPoint::higher));
    return new MemberPoint(server, peaks);
  }

  static <T extends Number> @Nullable T higher(@Nullable T one, @Nullable T other) {
    return one == null || other != null && other.doubleValue() > one.doubleValue() ? other : one;
  }

  Object json() {
    Map<String, @Nullable Object> json = Json.object("server", server);
    for (Series series : Series.values()) {
      json.put(series.jsonName(), values.get(series));
    }
    return json;
  }
}
