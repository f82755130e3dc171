package conclave.server.http;

import conclave.protocol.status.EventDetail;
import conclave.report.Api;
import conclave.report.Client;
import conclave.report.Lists;
import conclave.report.SizeList;
import conclave.server.activity.ActivityLog;
import conclave.server.activity.Contact;
import conclave.server.activity.Ending;
import conclave.server.activity.Event;
import conclave.server.activity.Flow;
import conclave.server.activity.Growth;
import conclave.server.activity.Names;
import conclave.server.activity.Origin;
import conclave.server.activity.Results;
import conclave.server.activity.Size;
import conclave.server.activity.SlowRequest;
import conclave.server.activity.Span;
import conclave.server.activity.TableView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the lists of activity for one viewer. Monotonic times become times of the current wall
 * clock, so a jump of that clock doesn't reorder them.
 */
record ActivityReport(Viewer viewer, long nowNanos, long nowMs) {

  /**
   * @param table the range of the table; null for none
   */
  Lists of(ActivityLog.Lists lists, Stream<Event> outage, Span traffic, @Nullable Span table) {
    return new Lists(
        nowMs,
        Stream.of(Api.values()).filter(api -> !viewer.sees(api)).toList(),
        lists.slowRequests().stream()
            .filter(each -> viewer.sees(each.client().api()))
            .map(this::of)
            .toList(),
        lists.table().rates(traffic).entrySet().stream()
            .filter(each -> viewer.sees(each.getKey().client().api()))
            .map(each -> of(each.getKey(), each.getValue()))
            .toList(),
        lists.trends().entrySet().stream()
            .flatMap(each -> of(each.getKey(), each.getValue()))
            .toList(),
        lists.endings().stream().filter(each -> viewer.sees(each.api())).map(this::of).toList(),
        Stream.concat(outage, lists.events().stream())
            .filter(this::isVisible)
            .map(this::of)
            .toList(),
        table == null ? null : of(lists.table(), table));
  }

  private Lists.SlowRequest of(SlowRequest request) {
    Map<String, Long> waits = new LinkedHashMap<>();
    request.waitsMs().forEach((cause, ms) -> waits.put(name(cause), ms));
    Api api = request.client().api();
    return new Lists.SlowRequest(
        wallMs(request.total().untilNanos()),
        api,
        request.operation(),
        viewer.shown(api, request.path()),
        request.durationMs(),
        waits,
        of(request.client()));
  }

  private Lists.Traffic of(Flow flow, Flow.Amount rate) {
    Api api = flow.client().api();
    return new Lists.Traffic(
        api,
        name(flow.kind()),
        flow.operation(),
        viewer.shown(api, flow.path()),
        flow.result(),
        Results.isFailure(flow.result()),
        of(flow.client()),
        Math.round(1e6 * rate.count()) / 1e6,
        Math.round(rate.bytes()),
        rate.isExact() ? null : Long.valueOf(rate.samples()),
        flow.path().equals(Names.MORE) || flow.path().endsWith("/" + Names.MORE));
  }

  private Lists.Table of(TableView table, Span range) {
    List<Span> times = table.times();
    return new Lists.Table(
        Stream.concat(Stream.of(times.get(0).fromNanos()), times.stream().map(Span::untilNanos))
            .map(this::wallMs)
            .toList(),
        table.series(range).entrySet().stream()
            .filter(each -> viewer.sees(each.getKey().client().api()))
            .map(each -> row(table, times.size(), each.getKey(), each.getValue()))
            .toList());
  }

  private Lists.Row row(
      TableView table, int periods, Flow flow, Map<Integer, Flow.Amount> amounts) {
    Api api = flow.client().api();
    return new Lists.Row(
        api,
        name(flow.kind()),
        flow.operation(),
        viewer.shown(api, flow.path()),
        flow.result(),
        Results.isFailure(flow.result()),
        of(flow.client()),
        changes(amounts, periods),
        flow.kind().isLevel() ? null : changes(table.peaks(amounts), periods));
  }

  private static String changes(Map<Integer, Flow.Amount> amounts, int periods) {
    StringBuilder text = new StringBuilder();
    String last = "0 0";
    for (int i = 0; i < periods; i++) {
      Flow.Amount amount = amounts.get(i);
      String next =
          amount == null ? "0 0" : Math.round(amount.count()) + " " + Math.round(amount.bytes());
      if (!next.equals(last)) {
        text.append(text.isEmpty() ? "" : " ").append(i).append(' ').append(next);
      }
      last = next;
    }
    return text.toString();
  }

  private Stream<SizeList.Size> of(Api api, List<Growth.Trend> trends) {
    return trends.stream()
        .filter(each ->
            viewer.sees(api) && viewer.shown(api, each.size().path()).equals(each.size().path()))
        .map(each -> of(api, each));
  }

  private static SizeList.Size of(Api api, Growth.Trend trend) {
    Size size = trend.size();
    List<SizeList.Change> changes = trend.changes().stream().map(ActivityReport::of).toList();
    return new SizeList.Size(api, size.path(), size.count(), size.bytes(), null, changes, null);
  }

  private static SizeList.Change of(Growth.Change change) {
    return new SizeList.Change(change.seconds(), change.count(), change.bytes());
  }

  private Lists.Ending of(Ending ending) {
    Contact contact = ending.contact();
    return new Lists.Ending(
        ending.timeMs(),
        ending.api(),
        hex(ending.id()),
        ending.isExpiry(),
        ending.timeoutMs(),
        ending.owned(),
        ending.paths().stream().map(path -> viewer.shown(ending.api(), path)).toList(),
        contact == null
            ? null
            : new Lists.Contact(
                name(contact.state()),
                wallMs(contact.heardNanos()),
                viewer.shownText(contact.detail()),
                of(contact.client())));
  }

  private boolean isVisible(Event event) {
    Origin client = event.client();
    return event.kind().isAboutMember()
        || (client == null ? viewer.sees(Api.ZNODES) : viewer.sees(client.api()));
  }

  Lists.Event of(Event event) {
    Origin client = event.client();
    return new Lists.Event(
        name(event.kind()),
        wallMs(event.time().fromNanos()),
        wallMs(event.time().untilNanos()),
        Math.max(1, event.count()),
        event.longestMs(),
        shown(event, event.text()),
        event.detail() instanceof EventDetail.Election it
            ? new Lists.Election(it.leaderId(), it.epoch(), it.cause(), it.isStart())
            : null,
        event.detail() instanceof EventDetail.NearLimit near ? of(event, near) : null,
        client == null ? null : client.api(),
        client == null ? null : viewer.shown(client.api(), event.path()),
        client == null || client.isOther() ? null : of(client));
  }

  private String shown(Event event, String text) {
    Origin client = event.client();
    return event.kind().isAboutMember() || client != null && client.api() == Api.KEYS
        ? text
        : viewer.shownText(text);
  }

  private Lists.NearLimit of(Event event, EventDetail.NearLimit near) {
    // A path is recognised by the space before it.
    String user = shown(event, " " + near.user()).substring(1);
    return new Lists.NearLimit(near.setting(), near.most(), near.percent(), user);
  }

  Client of(Origin client) {
    // A tenant may be named after a top znode.
    String tenant = client.tenant().contains("/") && !viewer.mayList("/") ? "" : client.tenant();
    return new Client(
        client.isOther() ? Client.OTHER.address() : client.address(),
        client.user(),
        tenant,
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
