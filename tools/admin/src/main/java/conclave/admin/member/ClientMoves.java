package conclave.admin.member;

import conclave.admin.connection.Queries;
import conclave.protocol.status.ClientKind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Moves clients between members. A client chooses its next member itself, so this takes rounds, in
 * which the members that have their share refuse clients. Methods block, and throw {@link
 * ClientControl.ControlException} as soon as a member fails.
 *
 * <p>Neither ZooKeeper's nor etcd's protocol can redirect a client to a chosen member. ZooKeeper's
 * clients also notice every move as a lost connection, so moves shouldn't happen automatically.
 * Members only release and refuse clients, and don't coordinate with each other. A POST to the
 * AdminServer's {@code /commands/clients} has these fields:
 *
 * <ul>
 *   <li>{@code drain_ms}: for this time, refuse new sessions and the sessions that this member has
 *       released.
 *   <li>{@code steer_ms}: the same, and also refuse gRPC connections and sessions that come from
 *       other members.
 *   <li>{@code sessions}, {@code etcd_streams}, {@code etcd_others}: release this many clients of
 *       each kind, while {@code steer_ms} lasts.
 *   <li>{@code per_second}: release them at this rate.
 * </ul>
 *
 * <p><b>A drain alone admits sessions from other members.</b> If another member hangs, its clients
 * arrive with only a third of their session timeout left, and a refusal could make them expire. A
 * follower notices at once that another follower has exited, but needs up to 8 s to notice a hang.
 * So only a running command renews {@code steer_ms}, because it polls all members.
 *
 * <p><b>A gRPC connection is refused before the server sends its first frame.</b> After that frame,
 * the client considers the address healthy. The policy {@code pick_first} would then choose it
 * again, and {@code round_robin} would fail calls. gRPC's C library fails calls for several seconds
 * after any refusal. So its clients are never released, and a drain alone refuses no gRPC
 * connection.
 *
 * <p><b>Conclave's commands can still reach a drained member.</b> The client marks a handshake that
 * it won't retry, in the otherwise unused password field of a new session. The mark isn't secret,
 * because a drain is not access control.
 */
public final class ClientMoves {

  private static final long POLL_MS = 200;

  /** Members admit clients again after this time if the command is killed. */
  private static final long STEER_MS = 3_000;

  /** The longest refusal of a session, and its client's pauses. */
  private static final long SESSIONS_RETURN_MS = 9_000;

  private static final long ETCD_RETURN_MS = 2_500;
  private static final int MAX_ROUNDS = 20;
  private static final int MAX_FUTILE_ROUNDS = 3;

  private final List<ClientControl> members;
  private final long perSecond;
  private final Consumer<String> progress;
  private final SortedMap<Long, ClientCensus> latest = new TreeMap<>();

  /** When each member that refuses clients for this command was last asked to. */
  private final Map<Long, Long> steeredMs = new HashMap<>();

  /**
   * @param perSecond the most clients that each member releases in a second
   */
  public ClientMoves(List<ClientControl> members, long perSecond, Consumer<String> progress) {
    this.members = members;
    this.perSecond = perSecond;
    this.progress = progress;
    send(Map.of());
  }

  /** Evens out the clients, and returns the members' last answers. */
  public SortedMap<Long, ClientCensus> rebalance() throws InterruptedException {
    // Moving streams also closes idle connections, so their shares are decided first.
    return run(
        List.of(ClientKind.ETCD_OTHERS, ClientKind.ETCD_STREAMS, ClientKind.SESSIONS),
        kind -> ClientShares.even(latest, kind),
        true);
  }

  /** Releases the movable clients of a member that is being drained. */
  public SortedMap<Long, ClientCensus> empty(long id) throws InterruptedException {
    return run(
        List.of(ClientKind.ETCD_STREAMS, ClientKind.ETCD_OTHERS, ClientKind.SESSIONS),
        kind -> ClientShares.without(id, latest, kind),
        false);
  }

  private SortedMap<Long, ClientCensus> run(
      List<ClientKind> kinds, Function<ClientKind, Map<Long, Long>> plan, boolean closesFullMembers)
      throws InterruptedException {
    try {
      for (ClientKind kind : kinds) {
        // An idle connection may return only with its next call, so a second count says nothing.
        int rounds = kind == ClientKind.ETCD_OTHERS ? 1 : MAX_ROUNDS;
        long least = Long.MAX_VALUE;
        for (int futile = 0; rounds > 0; rounds--) {
          Map<Long, Long> shares = plan.apply(kind);
          long surplus = ClientShares.sum(surplus(kind, shares));
          futile = surplus < least ? 0 : futile + 1;
          least = Math.min(least, surplus);
          if (surplus == 0 || futile == (closesFullMembers ? MAX_FUTILE_ROUNDS : 1)) {
            break;
          }
          round(kind, shares, closesFullMembers);
        }
      }
      return latest;
    } finally {
      Queries.askAll(members, this::stopSteering);
    }
  }

  private Map<Long, Long> surplus(ClientKind kind, Map<Long, Long> shares) {
    Map<Long, Long> surplus = ClientShares.counts(latest, kind);
    surplus.replaceAll((id, count) -> count - ClientShares.of(shares, id));
    surplus.values().removeIf(count -> count <= 0);
    return surplus;
  }

  private void round(ClientKind kind, Map<Long, Long> shares, boolean closesFullMembers)
      throws InterruptedException {
    // The polls don't reach skipped members. A member checks only the others.
    members.stream()
        .filter(member -> surplus(kind, shares).containsKey(member.id()))
        .findFirst()
        .ifPresent(ClientControl::checkMembers);
    long total = ClientShares.sum(ClientShares.counts(latest, kind));
    Map<Long, Map<String, Long>> orders = new HashMap<>();
    surplus(kind, shares)
        .forEach((id, count) -> {
          progress.accept("Server %s releases %s.".formatted(id, describe(count, kind)));
          orders.put(id, Map.of(kind.label(), count, "per_second", perSecond));
        });
    BiPredicate<Long, ClientCensus> refuses =
        (id, census) ->
            orders.containsKey(id)
                || census.drainMs() > 0
                || closesFullMembers && census.count(kind) >= ClientShares.of(shares, id);
    steer(refuses);
    send(orders);
    boolean isSessions = kind == ClientKind.SESSIONS;
    long deadlineMs = Long.MAX_VALUE;
    while (nowMs() < deadlineMs) {
      Thread.sleep(POLL_MS);
      steer(refuses);
      if (deadlineMs == Long.MAX_VALUE) {
        if (latest.values().stream().noneMatch(ClientCensus::isReleasing)) {
          deadlineMs = nowMs() + (isSessions ? SESSIONS_RETURN_MS : ETCD_RETURN_MS);
        }
      } else if (isSessions && ClientShares.sum(ClientShares.counts(latest, kind)) >= total) {
        return;
      }
    }
    if (isSessions) {
      long missing = total - ClientShares.sum(ClientShares.counts(latest, kind));
      progress.accept(
          "Missing after the move: %s (ended, at a skipped member, or unable to connect)."
              .formatted(describe(missing, kind)));
    }
  }

  /** Lets these members refuse clients, but keeps one member open. Also counts the clients. */
  private void steer(BiPredicate<Long, ClientCensus> refuses) {
    Set<Long> closed = new HashSet<>();
    latest.forEach((id, census) -> {
      if (census.isServing() && refuses.test(id, census)) {
        closed.add(id);
      }
    });
    List<Long> takers = ClientShares.takers(latest);
    if (closed.containsAll(takers)) {
      takers.stream().filter(id -> !steeredMs.containsKey(id)).forEach(closed::remove);
    }
    Map<Long, Map<String, Long>> orders = new HashMap<>();
    for (long id : latest.keySet()) {
      Long lastMs = steeredMs.get(id);
      if (closed.contains(id) && (lastMs == null || nowMs() - lastMs > STEER_MS / 3)) {
        steeredMs.put(id, nowMs());
        orders.put(id, Map.of("steer_ms", STEER_MS));
      } else if (!closed.contains(id) && steeredMs.remove(id) != null) {
        orders.put(id, Map.of("steer_ms", 0L));
      }
    }
    send(orders);
  }

  private boolean stopSteering(ClientControl member) {
    try {
      if (steeredMs.containsKey(member.id())) {
        member.send(Map.of("steer_ms", 0L));
      }
      return true;
    } catch (ClientControl.ControlException expiresByItself) {
      return false;
    }
  }

  private void send(Map<Long, Map<String, Long>> orders) {
    for (ClientControl member : members) {
      ClientCensus answer = member.send(orders.getOrDefault(member.id(), Map.of()));
      ClientCensus earlier = latest.put(member.id(), answer);
      if (earlier != null && answer.hasFailureSince(earlier)) {
        throw new ClientControl.ControlException(
            member.id(), "a member has failed, or the leader has changed", false);
      }
    }
  }

  /** Returns, for example, {@code 3 sessions}. */
  public static String describe(long count, ClientKind kind) {
    String plural = count == 1 ? "" : "s";
    return count
        + switch (kind) {
          case SESSIONS -> " session" + plural;
          case ETCD_STREAMS -> " etcd connection" + plural + " with streams";
          case ETCD_OTHERS -> " etcd connection" + plural + " without streams";
        };
  }

  private static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
