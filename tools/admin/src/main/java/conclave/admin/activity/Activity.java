package conclave.admin.activity;

import conclave.admin.text.Amounts;
import conclave.report.Api;
import conclave.report.Lists;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The lists of all members, joined. Lists with times begin with the newest entry.
 *
 * @param gaps what is missing, and why; a sentence each
 * @param answered the number of members whose lists are included
 */
public record Activity(
    long timeMs,
    TimeRange range,
    int answered,
    List<String> gaps,
    List<Cause> causes,
    List<SlowRequest> slowRequests,
    List<HotPath> hotPaths,
    List<Subtree> subtrees,
    List<Ended> ended,
    List<Event> events) {
  private static final int MAX_ENTRIES = 200;

  /** Joins answers about the present. */
  public static Activity of(List<Answer<Lists>> answers, long nowMs) {
    return of(answers, TimeRange.present(nowMs), nowMs);
  }

  /** Joins answers to {@link TimeRange#command}. */
  public static Activity of(List<Answer<Lists>> answers, TimeRange range, long nowMs) {
    return of(answers, range, nowMs, flow -> true, row -> false);
  }

  /**
   * Joins answers, and leaves four-letter words and these sessions' reads out of the hot paths.
   * Probes of etcd's port are no cause either.
   */
  public static Activity withoutMonitoring(
      List<Answer<Lists>> answers, TimeRange range, long nowMs, Set<String> sessions) {
    return of(
        answers,
        range,
        nowMs,
        flow -> !flow.isWord() && !flow.isReadBy(sessions),
        Columns::isProbeOfRights);
  }

  private static Activity of(
      List<Answer<Lists>> answers,
      TimeRange range,
      long nowMs,
      Predicate<Flow> isListed,
      Predicate<Columns> isProbe) {
    List<SlowRequest> slow =
        answers.stream()
            .flatMap(answer ->
                answer.items(Lists::slowRequests).map(item -> SlowRequest.of(answer, item)))
            .filter(each -> range.lists(each.timeMs(), each.timeMs()))
            .sorted(Comparator.comparingLong(SlowRequest::timeMs).reversed())
            .toList();
    List<HotPath> hot =
        HotPath.of(
            Flow.in(answers).stream()
                .filter(isListed)
                .filter(flow -> !isProbe.test(flow.columns()))
                .toList());
    List<Subtree> subtrees = subtrees(answers);
    List<Ended> ended =
        Ended.in(answers).stream()
            .filter(each -> range.lists(each.timeMs(), each.timeMs()))
            .toList();
    List<Event> events =
        Event.in(answers).stream()
            .filter(each -> range.lists(each.sinceMs(), each.timeMs()))
            .toList();
    Causes causes = new Causes(range, nowMs);
    causes.addSilentMembers(answers);
    causes.addEvents(events, subtrees);
    causes.addExpiries(ended);
    causes.addSums(answers, isProbe);
    causes.addSlowRequests(slow);
    // Sessions that were closed are many, and must not displace the expired ones.
    List<Ended> kept =
        Stream.concat(
                ended.stream().filter(Ended::isExpiry).limit(MAX_ENTRIES),
                ended.stream().filter(each -> !each.isExpiry()).limit(MAX_ENTRIES / 4))
            .sorted(Comparator.comparingLong(Ended::timeMs).reversed())
            .toList();
    int answered = (int) answers.stream().filter(Answer::isGiven).count();
    return new Activity(
        nowMs,
        range,
        answered,
        Stream.concat(
                gaps(answers).stream(),
                answers.stream().flatMap(each -> Stream.ofNullable(gapIn(range, each, nowMs))))
            .toList(),
        causes.list(),
        SlowRequest.grouped(slow).stream().limit(MAX_ENTRIES).toList(),
        hot,
        subtrees,
        kept,
        events.stream().limit(MAX_ENTRIES).toList());
  }

  /**
   * All members have the same data. The one that has run longest knows the most about its growth.
   */
  private static List<Subtree> subtrees(List<Answer<Lists>> answers) {
    return answers.stream()
        .map(each -> each.items(Lists::sizes).map(Subtree::of).toList())
        .filter(each -> !each.isEmpty())
        .max(Comparator.comparingLong(each -> each.get(0).observedSeconds()))
        .orElse(List.of());
  }

  private static @Nullable String gapIn(TimeRange range, Answer<Lists> answer, long nowMs) {
    long[] boundsMs = Timeline.boundsOf(answer);
    if (!range.isChosen() || boundsMs.length == 0 || boundsMs[0] <= range.sinceMs()) {
      return null;
    }
    return "%s: its traffic is known only for the last %s."
        .formatted(answer.server(), Amounts.duration(nowMs - boundsMs[0]));
  }

  private static List<String> gaps(List<Answer<Lists>> answers) {
    Stream<String> silent = answers.stream().flatMap(each -> Stream.ofNullable(each.gap()));
    Stream<String> hidden =
        answers.stream()
            .flatMap(each -> each.items(Lists::hidden))
            .distinct()
            .map(api ->
                api == Api.KEYS
                    ? "Keys are left out: they need the super user, or an etcd user with the role root."
                    : "Znodes are left out: they need an administrator.");
    return Stream.concat(silent, hidden).toList();
  }

  private record Shown(
      long timeMs,
      @Nullable Long sinceMs,
      @Nullable Long untilMs,
      List<String> gaps,
      List<Record> causes,
      List<SlowRequest> slowRequests,
      List<Record> hotPaths,
      List<Subtree> subtrees,
      List<Record> ended,
      List<Record> events) {}

  /** Returns the form for JSON. */
  public Record json() {
    return new Shown(
        timeMs,
        range.isChosen() ? range.sinceMs() : null,
        range.isChosen() ? Math.min(timeMs, range.untilMs()) : null,
        gaps,
        causes.stream().map(Cause::json).toList(),
        slowRequests,
        hotPaths.stream().map(HotPath::json).toList(),
        subtrees,
        ended.stream().map(Ended::json).toList(),
        events.stream().map(Event::json).toList());
  }
}
