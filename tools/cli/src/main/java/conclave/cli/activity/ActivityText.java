package conclave.cli.activity;

import conclave.admin.activity.Activity;
import conclave.admin.activity.Cause;
import conclave.admin.activity.Ended;
import conclave.admin.activity.Event;
import conclave.admin.activity.HotPath;
import conclave.admin.activity.SlowRequest;
import conclave.admin.activity.Subtree;
import conclave.admin.activity.TimeRange;
import conclave.admin.text.Amounts;
import conclave.admin.text.Sizes;
import conclave.admin.text.Table;
import conclave.cli.common.VisibleText;
import conclave.report.Api;
import conclave.report.Client;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lays out the lists of activity for a terminal.
 *
 * @param rows the most in each list
 */
record ActivityText(Activity activity, int rows, HotPath.Measure measure) {

  private static final int PATH_COLUMNS = 70;

  /** The lists, in their order. */
  enum Section {
    CAUSES,
    HOT,
    GROWTH,
    SLOW,
    ENDED,
    EVENTS
  }

  String of(List<Section> sections) {
    return sections.stream().map(this::of).collect(Collectors.joining("\n"));
  }

  private String of(Section section) {
    return switch (section) {
      case CAUSES -> causes();
      case HOT -> titled("Hot paths, " + time(), hot());
      case GROWTH -> titled("Largest subtrees and prefixes", growth());
      case SLOW -> titled("Slow requests", slow());
      case ENDED -> titled("Ended sessions and leases", ended());
      case EVENTS -> titled("Events", events());
    };
  }

  private String time() {
    TimeRange range = activity.range();
    return !range.isChosen()
        ? "in the last half minute"
        : range.isOpen()
            ? "in the last " + age(range.sinceMs())
            : "from " + age(range.sinceMs()) + " to " + age(range.untilMs()) + " ago";
  }

  private String time(Cause cause) {
    if (cause.sinceMs() == 0) {
      return "";
    }
    if (cause.untilMs() == 0 && cause.list().matches("hot|growth")) {
      return "In the last " + age(cause.sinceMs()) + ": ";
    }
    return cause.untilMs() == 0
        ? age(cause.sinceMs()) + " ago: "
        : age(cause.sinceMs())
            + " ago, for "
            + Amounts.duration(cause.untilMs() - cause.sinceMs())
            + ": ";
  }

  private static String titled(String title, Table table) {
    return title + (table.isEmpty() ? ": none\n" : ":\n" + table.text());
  }

  private String causes() {
    StringBuilder text =
        new StringBuilder(
            activity.causes().isEmpty() ? "Nothing stands out.\n" : "Worth a look:\n");
    for (Cause cause : activity.causes()) {
      text.append("- ").append(time(cause)).append(VisibleText.inLine(cause.text())).append('\n');
      text.append(cause.advice().isEmpty() ? "" : "  " + cause.advice() + "\n");
    }
    return text.toString();
  }

  private Table hot() {
    Table table =
        new Table(
            List.of(">READS/S", ">WRITES/S", ">EVENTS/S", ">BYTES/S", "PATH", "BUSIEST CLIENT"));
    for (HotPath hot : first(measure.rank(activity.hotPaths()))) {
      add(
          table,
          rate(hot.reads()),
          rate(hot.writes()),
          rate(hot.events()),
          Sizes.text(Math.round(hot.bytes())),
          narrow(hot.name()) + mark(hot.api()),
          clients(hot, measure));
    }
    return table;
  }

  private static String clients(HotPath hot, HotPath.Measure measure) {
    HotPath.Share top = hot.shares().get(0);
    HotPath.Share failing = hot.mostFailing();
    if (failing == null) {
      return share(top);
    }
    String failures = "; " + rate(Math.max(0.01, hot.failures())) + " failures/s";
    return measure == HotPath.Measure.FAILURES || failing.equals(top)
        ? share(failing) + failures
        : share(top) + failures + ", most by " + share(failing);
  }

  private static String share(HotPath.Share share) {
    return (share.client().name() + " " + share.operation() + " " + share.result()).strip();
  }

  private Table growth() {
    Table table = new Table(List.of(">COUNT", ">BYTES", "PATH", "CHANGE OF THE COUNT"));
    for (Subtree each :
        first(
            activity.subtrees().stream()
                .sorted(Comparator.comparingLong(Subtree::bytes).reversed())
                .toList())) {
      String changes =
          each.changes().stream()
              .filter(change -> change.count() != 0)
              .map(change ->
                  String.format(
                      Locale.ROOT,
                      "%+,d in %s",
                      change.count(),
                      Amounts.duration(1000 * change.seconds())))
              .collect(Collectors.joining(", "));
      add(
          table,
          Amounts.number((double) each.count()),
          Sizes.text(each.bytes()),
          narrow(each.api().shown(each.path())) + (each.path().isEmpty() ? "" : mark(each.api())),
          changes);
    }
    return table;
  }

  private Table slow() {
    Table table = new Table(List.of(">AGO", "SERVER", ">TOOK", "WAITED FOR", "CLIENT", "REQUEST"));
    for (SlowRequest each : first(activity.slowRequests())) {
      add(
          table,
          age(each.timeMs()),
          each.server(),
          Amounts.duration(each.durationMs()),
          each.waitsText(),
          each.client().name(),
          each.operation()
              + " "
              + each.path()
              + (each.count() > 1 ? " (" + each.count() + " times)" : ""));
    }
    return table;
  }

  /** Expired ones come first: commands like this one close sessions all the time. */
  private Table ended() {
    Table table = new Table(List.of(">AGO", "ID", "CLIENT", "REASON"));
    for (Ended each :
        first(
            activity.ended().stream()
                .sorted(Comparator.comparing(one -> !one.isExpiry()))
                .toList())) {
      Client client = each.client();
      add(
          table,
          age(each.timeMs()),
          each.name(),
          client == null ? "-" : client.name(),
          each.reason() + (each.paths().isEmpty() ? "" : "; deleted " + each.lost()));
    }
    return table;
  }

  private Table events() {
    Table table = new Table(List.of(">AGO", "SERVER", "EVENT"));
    for (Event each : first(activity.events())) {
      add(table, age(each.timeMs()), each.server(), each.text());
    }
    return table;
  }

  private <T> List<T> first(List<T> all) {
    return all.subList(0, Math.min(rows, all.size()));
  }

  /** One long path would widen every row. JSON has it in full. */
  private static String narrow(String path) {
    int[] all = path.codePoints().toArray();
    int half = PATH_COLUMNS / 2;
    return all.length <= PATH_COLUMNS
        ? path
        : new String(all, 0, half) + "…" + new String(all, all.length - half, half);
  }

  private static String mark(Api api) {
    return api == Api.KEYS ? " (etcd)" : "";
  }

  private static String rate(double perSecond) {
    return perSecond == 0 ? "-" : Amounts.number(perSecond);
  }

  private String age(long timeMs) {
    return Amounts.duration(Math.max(1, (activity.timeMs() - timeMs) / 1000) * 1000);
  }

  private static void add(Table table, String... cells) {
    table.add(Stream.of(cells).map(VisibleText::inLine).toList());
  }
}
