package conclave.admin.activity;

import conclave.admin.member.Failure;
import conclave.admin.text.Amounts;
import conclave.admin.text.Sizes;
import conclave.protocol.status.ElectionText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Picks what an operator should look at from the lists. */
final class Causes {
  private static final int MAX_OF_A_KIND = 3;
  private static final long RECENT_MS = TimeUnit.MINUTES.toMillis(15);
  private static final long RECENT_DELETION_MS = TimeUnit.HOURS.toMillis(1);

  private static final int LARGE_REPLY_BYTES = 64 << 10;
  private static final int HEAVY_BYTES_PER_SECOND = 256 << 10;
  private static final int MANY_PER_SECOND = 2_000;

  /** A subtree grows if it has gained a tenth, and this much. */
  private static final int GROWTH_COUNT = 1_000;

  private static final int GROWTH_BYTES = 16 << 20;

  /** A part that has this much of a sum is named instead of the whole. */
  private static final double DOMINANT = 0.8;

  private final long nowMs;
  private final List<Cause> causes = new ArrayList<>();

  Causes(long nowMs) {
    this.nowMs = nowMs;
  }

  List<Cause> list() {
    return List.copyOf(causes);
  }

  private void add(Cause cause) {
    if (causes.stream().filter(each -> each.kind().equals(cause.kind())).count() < MAX_OF_A_KIND) {
      causes.add(cause);
    }
  }

  void addSilentMembers(List<Answer> answers) {
    for (Answer answer : answers) {
      Failure failure = answer.failure();
      if (failure != null && failure.isSilence()) {
        String advice =
            "It is down, frozen, full or cut off, and what its clients do is missing here.";
        add(
            new Cause(
                "events",
                "silent_member",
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
    Set<Long> elections = new HashSet<>();
    for (Event event : events) {
      boolean isDeletion = event.kind().equals("deletion");
      String advice = isDeletion && isRestored(event, subtrees) ? null : advice(event);
      // Each member reports the same election, with a gap and a cause of its own.
      ElectionText election = event.election();
      boolean isRepeated = election != null && advice != null && !elections.add(election.epoch());
      if (advice != null
          && !isRepeated
          && nowMs - event.timeMs() < (isDeletion ? RECENT_DELETION_MS : RECENT_MS)) {
        String text = isDeletion ? event.text() : "On " + event.server() + ": " + event.text();
        add(
            new Cause(
                "events",
                event.kind(),
                event.sinceMs(),
                text,
                advice,
                event.api(),
                event.path(),
                event.client()));
      }
    }
  }

  private static boolean isRestored(Event deletion, List<Subtree> subtrees) {
    return subtrees.stream()
        .anyMatch(
            each ->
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
      case "election" ->
          event.isStart() || event.isAfterOwnPause() ? null : "The members' logs have the details.";
      case "deletion" ->
          event.count() >= 10 ? "If that was a mistake, `conclave undo` brings it back." : null;
      default -> "The member's log has the details.";
    };
  }

  void addExpiries(List<Ended> ended) {
    for (Ended each : ended) {
      if (each.isLoss() && !each.paths().isEmpty() && nowMs - each.timeMs() < RECENT_MS) {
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
                text,
                advice,
                each.api(),
                each.paths().get(0),
                client));
      }
    }
  }

  void addGrowth(List<Subtree> subtrees, List<Flow> flows) {
    for (Subtree subtree : subtrees) {
      IntStream.range(0, subtree.changes().size())
          .filter(window -> isGrowth(subtree, subtree.changes().get(window)))
          .limit(1)
          .filter(window -> subtrees.stream().noneMatch(part -> explains(part, subtree, window)))
          .forEach(window -> addGrowth(subtree, subtree.changes().get(window), flows));
    }
  }

  private static boolean isGrowth(Subtree subtree, Subtree.Change change) {
    return change.count() >= Math.max(GROWTH_COUNT, subtree.count() / 10)
        || change.bytes() >= Math.max(GROWTH_BYTES, subtree.bytes() / 10);
  }

  /** Whether a part has grown enough to be named itself. */
  private static boolean explains(Subtree part, Subtree whole, int window) {
    return part.api() == whole.api()
        && !part.path().equals(whole.path())
        && whole.api().contains(whole.path(), part.path())
        && window < part.changes().size()
        && isGrowth(part, part.changes().get(window))
        && part.changes().get(window).bytes() >= whole.changes().get(window).bytes() / 3;
  }

  private void addGrowth(Subtree subtree, Subtree.Change change, List<Flow> flows) {
    Api api = subtree.api();
    List<Flow> creating =
        flows.stream()
            .filter(
                each ->
                    each.api() == api
                        && each.operation().matches("create|put")
                        && api.contains(subtree.path(), each.path()))
            .toList();
    Client creator =
        HotPath.Share.of(creating).stream().map(HotPath.Share::client).findFirst().orElse(null);
    String text =
        "%s grew by %s (%s) in %s, to %s.%s"
            .formatted(
                api.shown(subtree.path()),
                Amounts.counted(change.count(), api.noun()),
                Sizes.text(Math.max(0, change.bytes())),
                Amounts.duration(1000 * change.seconds()),
                Amounts.number((double) subtree.count()),
                creator == null ? "" : " Most new ones come from " + creator.name() + ".");
    String advice =
        api == Api.KEYS
            ? "If that is a leak, fix the application, or give its keys leases."
            : "If that is a leak, fix the application; a quota stops the growth.";
    add(new Cause("growth", "growth", 0, text, advice, api, subtree.path(), creator));
  }

  void addHotPaths(List<HotPath> paths) {
    for (HotPath hot : paths) {
      HotPath.Share top = hot.shares().get(0);
      double bytesEach = top.bytesPerSecond() / top.perSecond();
      boolean isLarge =
          bytesEach >= LARGE_REPLY_BYTES && top.bytesPerSecond() >= HEAVY_BYTES_PER_SECOND;
      if ((isLarge || top.perSecond() >= MANY_PER_SECOND)
          && paths.stream().noneMatch(part -> explains(part, hot))) {
        String text =
            "%s: %s of %s, %s a second, %s each."
                .formatted(
                    top.client().name(),
                    top.operation(),
                    hot.name(),
                    Amounts.number(top.perSecond()),
                    Sizes.text(Math.round(bytesEach)));
        String advice =
            (hot.reads() > hot.writes() + hot.events()
                    ? "A watch would replace such polling. "
                    : "")
                + "A quota for the client limits its load.";
        add(
            new Cause(
                "hot",
                isLarge ? "large_requests" : "many_requests",
                0,
                text,
                advice,
                hot.api(),
                hot.path(),
                top.client()));
      }
    }
  }

  private static boolean explains(HotPath part, HotPath whole) {
    HotPath.Share top = whole.shares().get(0);
    return whole.isPrefix()
        && !part.equals(whole)
        && part.api() == whole.api()
        && part.path().startsWith(whole.path())
        && part.shares().get(0).bytesPerSecond() >= DOMINANT * top.bytesPerSecond();
  }

  /**
   * Slow requests are a symptom, so they come last. The first sessions of a server and probes don't
   * count.
   */
  void addSlowRequests(List<SlowRequest> all) {
    List<SlowRequest> recent =
        all.stream()
            .filter(each -> nowMs - each.timeMs() < RECENT_MS / 3)
            .filter(each -> !each.path().matches("/?|/zookeeper/.*"))
            .toList();
    Map<String, Long> waitsMs = new TreeMap<>();
    recent.forEach(
        each -> each.waitsMs().forEach((cause, ms) -> waitsMs.merge(cause, ms, Long::sum)));
    if (recent.size() < 5 || waitsMs.isEmpty()) {
      return;
    }
    String longest =
        Amounts.duration(recent.stream().mapToLong(SlowRequest::durationMs).max().orElseThrow());
    String cause =
        switch (Collections.max(waitsMs.entrySet(), Map.Entry.comparingByValue()).getKey()) {
          case "turn" -> "waited for their turn, or for their client's quota";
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
            text,
            "",
            Api.ZNODES,
            "",
            null));
  }
}
