package conclave.admin.activity;

import conclave.admin.member.Item;
import conclave.admin.text.Amounts;
import conclave.recipes.json.Json;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A request that has taken long.
 *
 * @param waitsMs where it has spent its time, the longest first
 */
public record SlowRequest(
    String server,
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
        answer.timeMs(item, "time_ms"),
        Api.in(item),
        item.text("operation"),
        item.text("path"),
        item.number("duration_ms"),
        waitsMs,
        Client.of(item.object("client")));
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
