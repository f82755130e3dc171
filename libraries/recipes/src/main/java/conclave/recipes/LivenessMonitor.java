package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.Registration;
import conclave.client.SessionEvent;
import conclave.client.UserCode;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports which expected members of a {@link Group} are present or absent, and since when; which
 * are flapping; and which members are unexpected.
 *
 * <p><b>When sessions are lost:</b> a member is present until its session has expired. Without a
 * connection the monitor shows the last known state, and the report says how old that is. If a
 * member left and rejoined meanwhile, that is reported afterwards. Thread-safe. Listeners run on
 * the client's thread.
 */
public final class LivenessMonitor implements AutoCloseable {
  /** A member that leaves this often within {@link #FLAPPING_WITHIN} is flapping. */
  static final int FLAPPING_FROM = 3;

  static final Duration FLAPPING_WITHIN = Duration.ofMinutes(10);

  /** The maximum number of absent unexpected members that are remembered. */
  private static final int MAX_UNEXPECTED = 100;

  /** The state of a member. */
  public enum State {
    PRESENT,
    ABSENT,
    /** Absent since the monitor started. */
    NEVER_SEEN,
    /** Present, but not expected. */
    UNEXPECTED
  }

  /**
   * The status of a member.
   *
   * @param since the start of this state: presence by the server's clock, absence by the monitor's
   * @param flapping whether it has left three times or more within ten minutes
   * @param departures how often it has left since the monitor started
   */
  public record Status(String id, State state, Instant since, boolean flapping, int departures) {}

  private static final class History {
    State state = State.NEVER_SEEN;
    Instant since;
    int departures;
    final Deque<Instant> recent = new ArrayDeque<>();

    History(Instant since) {
      this.since = since;
    }
  }

  private final ConclaveClient client;
  private final Group group;
  private final Set<String> expected;
  private final Clock clock;
  private final Map<String, History> histories = new TreeMap<>();

  /** The unexpected members that have left, in that order. */
  private final SequencedSet<String> departed = new LinkedHashSet<>();

  private final List<Consumer<Status>> listeners = new CopyOnWriteArrayList<>();

  private @Nullable Registration session;
  private @Nullable Instant blindSince;

  /**
   * @param path the group's znode
   * @param expected the ids of the expected members
   */
  public LivenessMonitor(ConclaveClient client, String path, Collection<String> expected) {
    this(client, path, expected, Clock.systemUTC());
  }

  LivenessMonitor(ConclaveClient client, String path, Collection<String> expected, Clock clock) {
    this.client = client;
    this.group = new Group(client, path);
    this.expected = Set.copyOf(expected);
    this.clock = clock;
    Instant now = clock.instant();
    this.expected.forEach(id -> histories.put(id, new History(now)));
  }

  /** Completes when the present members are known. */
  public CompletableFuture<LivenessMonitor> start() {
    group.onChange(this::happened);
    session = client.onSession(this::sessionChanged);
    return group.start().thenApply(started -> this);
  }

  /** Reports every change of a member's status. */
  public Registration onChange(Consumer<Status> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /**
   * All members that are expected or present, and the latest unexpected ones that have left; by id.
   */
  public synchronized List<Status> statuses() {
    List<Status> all = new ArrayList<>();
    histories.forEach((id, history) -> all.add(statusOf(id, history)));
    return all;
  }

  /** Whether all expected members are present and no member is flapping. */
  public boolean isHealthy() {
    return statuses().stream()
        .allMatch(status ->
            !status.flapping()
                && (status.state() == State.PRESENT || !expected.contains(status.id())));
  }

  /** A report as text: a summary, and a line for each member. */
  public String report() {
    List<Status> all = statuses();
    long present =
        all.stream().filter(s -> s.state() == State.PRESENT && expected.contains(s.id())).count();
    StringBuilder out = new StringBuilder();
    out.append(present).append(" of ").append(expected.size()).append(" present");
    Instant blind = blindSince();
    if (blind != null) {
      out.append(", as known ").append(ago(blind)).append(" ago, when the connection was lost");
    }
    out.append('\n');
    int width = all.stream().mapToInt(status -> status.id().length()).max().orElse(0);
    for (Status status : all) {
      out.append(String.format("%-" + Math.max(width, 1) + "s  ", status.id()));
      out.append(String.format("%-10s for %s", describe(status.state()), ago(status.since())));
      if (status.departures() > 0) {
        out.append(", has left ").append(times(status.departures()));
      }
      if (status.flapping()) {
        out.append(", flapping");
      }
      out.append('\n');
    }
    return out.toString();
  }

  @Override
  public void close() {
    RecipeCalls.close(session);
    group.close();
  }

  private void happened(Group.Event event) {
    Status status;
    synchronized (this) {
      String id = event.member().id();
      History history = histories.computeIfAbsent(id, unknown -> new History(clock.instant()));
      if (event instanceof Group.Left) {
        history.state = State.ABSENT;
        history.since = clock.instant();
        history.departures++;
        history.recent.add(history.since);
        if (history.recent.size() > FLAPPING_FROM) {
          history.recent.remove();
        }
      } else if (event instanceof Group.Joined) {
        history.state = expected.contains(id) ? State.PRESENT : State.UNEXPECTED;
        history.since = Instant.ofEpochMilli(event.member().sinceMs());
      } else {
        return;
      }
      status = statusOf(id, history);
      forgetUnexpected(id, history);
    }
    listeners.forEach(listener -> UserCode.notify(listener, status));
  }

  /**
   * Members may have another id at each start, so only the latest that have left are remembered.
   */
  private void forgetUnexpected(String id, History changed) {
    departed.remove(id);
    if (changed.state == State.ABSENT && !expected.contains(id)) {
      departed.add(id);
    }
    if (departed.size() > MAX_UNEXPECTED) {
      histories.remove(departed.removeFirst());
    }
  }

  private synchronized void sessionChanged(SessionEvent news) {
    if (news.state().isConnected()) {
      blindSince = null;
    } else if (blindSince == null) {
      blindSince = clock.instant();
    }
  }

  private synchronized @Nullable Instant blindSince() {
    return blindSince;
  }

  private Status statusOf(String id, History history) {
    Instant then = clock.instant().minus(FLAPPING_WITHIN);
    long recently = history.recent.stream().filter(left -> left.isAfter(then)).count();
    return new Status(
        id, history.state, history.since, recently >= FLAPPING_FROM, history.departures);
  }

  private static String describe(State state) {
    return switch (state) {
      case PRESENT -> "present";
      case ABSENT -> "absent";
      case NEVER_SEEN -> "never seen";
      case UNEXPECTED -> "unexpected";
    };
  }

  private static String times(int count) {
    return count == 1 ? "once" : count + " times";
  }

  /** Formats a duration in its two largest units: 3 d 4 h, 5 min 12 s, 8 s. */
  private String ago(Instant then) {
    long seconds = Math.max(0, ChronoUnit.SECONDS.between(then, clock.instant()));
    if (seconds < 60) {
      return seconds + " s";
    }
    if (seconds < 3_600) {
      return seconds / 60 + " min " + seconds % 60 + " s";
    }
    if (seconds < 86_400) {
      return seconds / 3_600 + " h " + seconds / 60 % 60 + " min";
    }
    return seconds / 86_400 + " d " + seconds / 3_600 % 24 + " h";
  }
}
