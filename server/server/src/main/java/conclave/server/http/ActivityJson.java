package conclave.server.http;

import conclave.server.activity.ActivityLog;
import conclave.server.activity.Api;
import conclave.server.activity.Contact;
import conclave.server.activity.Ending;
import conclave.server.activity.Event;
import conclave.server.activity.Flow;
import conclave.server.activity.Growth;
import conclave.server.activity.Origin;
import conclave.server.activity.Size;
import conclave.server.activity.SlowRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the lists of activity for one viewer. Monotonic times become times of the current wall
 * clock, so a jump of that clock doesn't reorder them.
 */
record ActivityJson(Viewer viewer, long nowNanos, long nowMs) {

  Map<String, @Nullable Object> of(ActivityLog.Lists lists, Stream<Event> outage) {
    return Json.object(
        "time_ms", nowMs,
        "hidden",
            Stream.of(Api.values())
                .filter(api -> !viewer.sees(api))
                .map(ActivityJson::name)
                .toList(),
        "slow_requests",
            lists.slowRequests().stream()
                .filter(each -> viewer.sees(each.client().api()))
                .map(this::of)
                .toList(),
        "traffic",
            lists.traffic().entrySet().stream()
                .filter(each -> viewer.sees(each.getKey().client().api()))
                .map(each -> of(each.getKey(), each.getValue()))
                .toList(),
        "sizes",
            lists.trends().entrySet().stream()
                .flatMap(each -> of(each.getKey(), each.getValue()))
                .toList(),
        "ended",
            lists.endings().stream().filter(each -> viewer.sees(each.api())).map(this::of).toList(),
        "events",
            Stream.concat(outage, lists.events().stream())
                .filter(this::isVisible)
                .map(this::of)
                .toList());
  }

  private Object of(SlowRequest request) {
    Map<String, Long> waits = new LinkedHashMap<>();
    request.waitsMs().forEach((cause, ms) -> waits.put(name(cause), ms));
    Api api = request.client().api();
    return Json.object(
        "time_ms",
        wallMs(request.total().untilNanos()),
        "api",
        name(api),
        "operation",
        request.operation(),
        "path",
        viewer.shown(api, request.path()),
        "duration_ms",
        request.durationMs(),
        "waits_ms",
        waits,
        "client",
        of(request.client()));
  }

  private Object of(Flow flow, Flow.Amount rate) {
    Api api = flow.client().api();
    return Json.object(
        "api",
        name(api),
        "kind",
        name(flow.kind()),
        "operation",
        flow.operation(),
        "path",
        viewer.shown(api, flow.path()),
        "per_second",
        Math.round(1000 * rate.count()) / 1000.0,
        "bytes_per_second",
        Math.round(rate.bytes()),
        "rough",
        rate.isRough(),
        "client",
        of(flow.client()));
  }

  private Stream<Object> of(Api api, List<Growth.Trend> trends) {
    return trends.stream()
        .filter(
            each ->
                viewer.sees(api)
                    && viewer.shown(api, each.size().path()).equals(each.size().path()))
        .map(
            each -> {
              Map<String, @Nullable Object> members = of(api, each.size());
              members.put("changes", each.changes().stream().map(ActivityJson::of).toList());
              return members;
            });
  }

  static Map<String, @Nullable Object> of(Api api, Size size) {
    return Json.object(
        "api", name(api), "path", size.path(), "count", size.count(), "bytes", size.bytes());
  }

  private static Object of(Growth.Change change) {
    return Json.object(
        "seconds", change.seconds(), "count", change.count(), "bytes", change.bytes());
  }

  private Object of(Ending ending) {
    Contact contact = ending.contact();
    return Json.object(
        "time_ms",
        ending.timeMs(),
        "api",
        name(ending.api()),
        "id",
        hex(ending.id()),
        "expired",
        ending.isExpiry(),
        "timeout_ms",
        ending.timeoutMs(),
        "owned",
        ending.owned(),
        "paths",
        ending.paths().stream().map(path -> viewer.shown(ending.api(), path)).toList(),
        "contact",
        contact == null
            ? null
            : Json.object(
                "state",
                name(contact.state()),
                "heard_ms",
                wallMs(contact.heardNanos()),
                "detail",
                viewer.shownText(contact.detail()),
                "client",
                of(contact.client())));
  }

  private boolean isVisible(Event event) {
    Origin client = event.client();
    return event.kind().isAboutMember()
        || (client == null ? viewer.sees(Api.ZNODES) : viewer.sees(client.api()));
  }

  Object of(Event event) {
    Origin client = event.client();
    return Json.object(
        "kind",
        name(event.kind()),
        "since_ms",
        wallMs(event.time().fromNanos()),
        "time_ms",
        wallMs(event.time().untilNanos()),
        "count",
        event.count(),
        "longest_ms",
        event.longestMs(),
        "text",
        event.kind().isAboutMember() ? event.text() : viewer.shownText(event.text()),
        "api",
        client == null ? null : name(client.api()),
        "path",
        client == null ? null : viewer.shown(client.api(), event.path()),
        "client",
        client == null ? null : of(client));
  }

  Object of(Origin client) {
    // A tenant may be named after a top znode.
    String tenant = client.tenant().contains("/") && !viewer.mayList("/") ? "" : client.tenant();
    return Json.object(
        "address",
        client.address(),
        "user",
        client.user(),
        "tenant",
        tenant,
        "session",
        client.session() == 0 ? null : hex(client.session()));
  }

  private long wallMs(long nanos) {
    return nowMs - (nowNanos - nanos) / 1_000_000;
  }

  static String hex(long id) {
    return "0x" + Long.toHexString(id);
  }

  private static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
