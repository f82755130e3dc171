package conclave.admin.activity;

import conclave.recipes.json.Json;
import org.jspecify.annotations.Nullable;

/**
 * Something in the lists that an operator should look at.
 *
 * @param list where the details are: {@code hot}, {@code growth}, {@code slow}, {@code ended} or
 *     {@code events}
 * @param kind a word for programs, such as {@code large_requests} or the kind of an event
 * @param sinceMs when it began; 0 if that is unknown
 * @param untilMs when it ended; 0 if it continues, or has no duration
 * @param path empty without one
 */
public record Cause(
    String list,
    String kind,
    long sinceMs,
    long untilMs,
    String text,
    String advice,
    Api api,
    String path,
    @Nullable Client client) {
  Object json() {
    return Json.object(
        "list",
        list,
        "kind",
        kind,
        "sinceMs",
        sinceMs == 0 ? null : sinceMs,
        "untilMs",
        untilMs == 0 ? null : untilMs,
        "text",
        text,
        "advice",
        advice,
        "api",
        api.word(),
        "path",
        path,
        "client",
        Client.json(client));
  }
}
