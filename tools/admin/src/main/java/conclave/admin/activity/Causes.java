package conclave.admin.activity;

import conclave.admin.member.Failure;
import conclave.admin.text.Amounts;
import conclave.protocol.status.EventDetail.Election;
import conclave.protocol.status.EventDetail.NearLimit;
import conclave.report.Api;
import conclave.report.Client;
import conclave.report.Lists;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Picks what an operator should look at from the lists. */
final class Causes {
  private static final int MAX_OF_A_KIND = 3;
  private static final int MAX_SUMS_OF_A_KIND = 5;
  private static final long RECENT_DELETION_MS = TimeUnit.HOURS.toMillis(1);

  /** So many slow requests within this time are a cause. */
  private static final int LEAST_SLOW = 5;

  private static final long SLOW_WITHIN_MS = TimeUnit.MINUTES.toMillis(5);

  /** A member renews the event of a limit within this time while the limit is near. */
  private static final long STILL_NEAR_MS = TimeUnit.MINUTES.toMillis(2);

  private final long nowMs;
  private final TimeRange range;
  private final List<Cause> causes = new ArrayList<>();
  private final Map<String, Integer> countsByGroup = new HashMap<>();

  Causes(TimeRange range, long nowMs) {
    this.range = range;
    this.nowMs = nowMs;
  }

  List<Cause> list() {
    return List.copyOf(causes);
  }

  private void add(Cause cause) {
    add(cause, MAX_OF_A_KIND);
  }

  private void add(Cause cause, int most) {
    add(cause, cause.kind(), most);
  }

  private void add(Cause cause, String group, int most) {
    if (countsByGroup.merge(group, 1, Integer::sum) <= most) {
      causes.add(cause);
    }
  }

  void addSilentMembers(List<Answer<Lists>> answers) {
    for (Answer<Lists> answer : answers) {
      Failure failure = answer.failure();
      if (failure != null && failure.isSilence() && range.isOpen()) {
        String advice =
            "It is down, frozen, full or cut off, and what its clients do is missing here.";
        add(
            new Cause(
                "events",
                "silent_member",
                0,
                0,
                answer.server() + " doesn't answer: " + failure.detail() + ".",
                advice,
                Api.ZNODES,
                "",
                null));
      }
    }
  }

  void addEvents(List<Event> events, List<Subtree> subtrees) {
    Set<Object> seen = new HashSet<>();
    for (Event event : events) {
      boolean isDeletion = event.kind().equals("deletion");
      String advice = isDeletion && isRestored(event, subtrees) ? null : advice(event);
      if (advice != null
          && (range.overlaps(event.sinceMs(), event.timeMs())
              || isDeletion && nowMs - event.timeMs() < RECENT_DELETION_MS)
          && seen.add(subject(event))) {
        addEvent(event, advice);
      }
    }
  }

  private void addEvent(Event event, String advice) {
    String text = event.text();
    String group = event.kind();
    long untilMs = 0;
    if (event.detail() instanceof NearLimit near) {
      // A limit can stay near for ever, so each setting has entries of its own.
      group = near.setting();
      if (nowMs - event.timeMs() > STILL_NEAR_MS) {
        text = near.pastText() + ".";
        untilMs = event.timeMs() > event.sinceMs() ? event.timeMs() : 0;
      }
    }
    add(
        new Cause(
            "events",
            event.kind(),
            event.sinceMs(),
            untilMs,
            event.kind().equals("deletion") ? text : "On " + event.server() + ": " + text,
            advice,
            event.api(),
            event.path(),
            event.client()),
        group,
        MAX_OF_A_KIND);
  }

  /** Each member reports the same election or limit, with figures of its own. */
  private static Object subject(Event event) {
    return switch (event.detail()) {
      case Election election -> election.epoch();
      case NearLimit near -> List.of(near.setting(), near.most(), near.user());
      case null -> event;
    };
  }

  private static boolean isRestored(Event deletion, List<Subtree> subtrees) {
    return subtrees.stream()
        .anyMatch(each ->
            each.api() == deletion.api()
                && each.path().equals(deletion.path())
                && each.count() >= deletion.count());
  }

  /** Returns null for an event that is too small to matter. */
  private static @Nullable String advice(Event event) {
    return switch (event.kind()) {
      case "slow_disk" ->
          event.count() >= 3 || event.longestMs() >= 1_000
              ? "Check the volume of dataLogDir, and what else uses it."
              : null;
      case "hung_disk" -> "Check the volumes of dataDir and dataLogDir.";
      case "no_leader" -> "`conclave status` has the members that are missing, and the next step.";
      case "pause" ->
          event.longestMs() >= Event.LONG_PAUSE_MS
              ? "Check the heap, swap and the limits for CPU."
              : null;
      // Without fields, an election can't be told from a start, or from another member's report.
      case "election" ->
          event.detail() == null || event.isStart() || event.isAfterOwnPause()
              ? null
              : "The members' logs have the details.";
      case "deletion" ->
          event.count() >= 10 ? "If that was a mistake, `conclave undo` brings it back." : null;
      case "limit" ->
          event.detail() instanceof NearLimit
              ? "Requests fail beyond the limit. Reduce the use, or raise the limit."
              : "The member's log has the details.";
      default -> "The member's log has the details.";
    };
  }

  void addExpiries(List<Ended> ended) {
    for (Ended each : ended) {
      if (each.isLoss()
          && !each.paths().isEmpty()
          && range.overlaps(each.timeMs(), each.timeMs())) {
        Client client = each.client();
        String text =
            "%s lost %s, because %s %s."
                .formatted(
                    client == null ? "A client" : client.name(),
                    each.lost(),
                    each.name(),
                    each.reason());
        String advice =
            each.fault() == Ended.Fault.CLIENT
                ? "Look for a pause, a crash or a network fault at the client."
                : "Look at the member that the client used. A client that lists all members moves on in time.";
        add(
            new Cause(
                "ended",
                "expiry",
                each.timeMs(),
                0,
                text,
                advice,
                each.api(),
                each.paths().get(0),
                client));
      }
    }
  }

  void addSums(List<Answer<Lists>> answers, Predicate<Columns> isLeftOut) {
    Timeline.of(answers).map(table -> new TableCauses(table.without(isLeftOut), range)).stream()
        .flatMap(table -> Stream.of(table.failures(), table.stuckWrites(), table.rises()))
        .flatMap(List::stream)
        .forEach(each -> add(each, MAX_SUMS_OF_A_KIND));
  }

  /**
   * Slow requests are a symptom, so they come last. The first sessions of a server and probes don't
   * count.
   */
  void addSlowRequests(List<SlowRequest> all) {
    List<SlowRequest> recent =
        all.stream()
            .filter(each -> range.overlaps(each.timeMs(), each.timeMs()))
            .filter(each -> !each.path().matches("/?|/zookeeper/.*"))
            .toList();
    Map<String, Long> waitsMs = new TreeMap<>();
    recent.forEach(
        each -> each.waitsMs().forEach((cause, ms) -> waitsMs.merge(cause, ms, Long::sum)));
    boolean areMany =
        IntStream.rangeClosed(LEAST_SLOW, recent.size())
            .anyMatch(end ->
                recent.get(end - LEAST_SLOW).timeMs() - recent.get(end - 1).timeMs()
                    < SLOW_WITHIN_MS);
    if (!areMany || waitsMs.isEmpty()) {
      return;
    }
    String longest =
        Amounts.duration(recent.stream().mapToLong(SlowRequest::durationMs).max().orElseThrow());
    String cause =
        switch (Collections.max(waitsMs.entrySet(), Map.Entry.comparingByValue()).getKey()) {
          case "turn" -> "waited for their turn, or for a limit on their rate";
          case "leader" -> "waited for the leader";
          case "disk" -> "waited for the disk";
          case "quorum" -> "waited for the other members";
          case "pause" -> "met a pause of the server";
          case "client" -> "waited for their clients to read";
          default -> "were large";
        };
    String text = "Requests took up to " + longest + ". They mostly " + cause + ".";
    add(
        new Cause(
            "slow",
            "slow_requests",
            recent.get(recent.size() - 1).timeMs(),
            0,
            text,
            "",
            Api.ZNODES,
            "",
            null));
  }
}
