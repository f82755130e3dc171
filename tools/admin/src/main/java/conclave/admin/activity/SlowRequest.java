package conclave.admin.activity;

import conclave.admin.member.Item;
import conclave.admin.text.Amounts;
import conclave.protocol.status.Prefixes;
import conclave.recipes.json.Json;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A request that has taken long, or the slowest of equal ones.
 *
 * @param sinceMs when the first one ended
 * @param timeMs when the last one ended
 * @param waitsMs where it has spent its time, the longest first
 */
public record SlowRequest(
    String server,
    int count,
    long sinceMs,
    long timeMs,
    Api api,
    String operation,
    String path,
    long durationMs,
    Map<String, Long> waitsMs,
    Client client) {

  static SlowRequest of(Answer answer, Item item) {
    Item waits = item.object("waits_ms");
    Map<String, Long> waitsMs = new LinkedHashMap<>();
    waits.names().stream()
        .sorted(Comparator.comparingLong(name -> -waits.number(name)))
        .forEach(name -> waitsMs.put(name, waits.number(name)));
    return new SlowRequest(
        answer.server(),
        1,
        answer.timeMs(item, "time_ms"),
        answer.timeMs(item, "time_ms"),
        Api.in(item),
        item.text("operation"),
        item.text("path"),
        item.number("duration_ms"),
        waitsMs,
        Client.of(item.object("client")));
  }

  /**
   * Groups requests of one member, host, operation, parent and main wait, and keeps their order.
   */
  static List<SlowRequest> grouped(List<SlowRequest> requests) {
    Map<List<?>, SlowRequest> groups = new LinkedHashMap<>();
    for (SlowRequest each : requests) {
      int slash = each.path.lastIndexOf('/');
      groups.merge(
          List.of(
              each.server,
              each.api,
              each.client.withoutConnection().name(),
              each.operation,
              slash > 0 ? each.path.substring(0, slash + 1) : each.path,
              each.waitsMs.keySet().stream().findFirst()),
          each,
          SlowRequest::plus);
    }
    return List.copyOf(groups.values());
  }

  private SlowRequest plus(SlowRequest other) {
    SlowRequest slowest = durationMs >= other.durationMs ? this : other;
    return new SlowRequest(
        server,
        count + other.count,
        Math.min(sinceMs, other.sinceMs),
        Math.max(timeMs, other.timeMs),
        api,
        operation,
        Prefixes.common(path, other.path),
        slowest.durationMs,
        slowest.waitsMs,
        client.address().equals(other.client.address()) ? client : client.withoutConnection());
  }

  /** Returns the waits that took a twentieth of the time or more. */
  public String waitsText() {
    return waitsMs.entrySet().stream()
        .filter(each -> 20 * each.getValue() >= durationMs)
        .map(each -> each.getKey() + " " + Amounts.duration(each.getValue()))
        .collect(Collectors.joining(", "));
  }

  Object json() {
    return Json.object(
        "server",
        server,
        "count",
        count,
        "sinceMs",
        sinceMs,
        "timeMs",
        timeMs,
        "api",
        api.word(),
        "operation",
        operation,
        "path",
        path,
        "durationMs",
        durationMs,
        "waitsMs",
        waitsMs,
        "client",
        client.json());
  }
}
