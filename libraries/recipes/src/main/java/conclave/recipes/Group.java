package conclave.recipes;

import conclave.client.Cache;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Registration;
import conclave.client.UserCode;
import conclave.protocol.Paths;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The members of a group with their data, and every change.
 *
 * <p><b>When sessions are lost:</b> a member stays in the group until its session has expired, then
 * joins again in its next session. Other members are notified of both. {@link #members} lags behind
 * the server, and shows the last known state while the connection is lost. If two members must
 * never be active at once, use a lock.
 *
 * <p>The layout is that of Curator's GroupMember: an ephemeral znode for each member, named by its
 * id, with its data. Thread-safe. Listeners run on the client's thread.
 */
public final class Group implements AutoCloseable {

  /**
   * A member of the group.
   *
   * @param sessionId the session of the membership
   * @param token the transaction by which it joined: greater for each later member
   * @param sinceMs when it joined, by the server's clock
   */
  public record Member(String id, byte[] data, long sessionId, long token, long sinceMs) {
    @Override
    public String toString() {
      return id;
    }
  }

  /** A change in the group. */
  public sealed interface Event {
    Member member();
  }

  public record Joined(Member member) implements Event {}

  public record Left(Member member) implements Event {}

  /** A member has changed its data. */
  public record DataChanged(Member before, Member member) implements Event {}

  private final ConclaveClient client;
  private final String path;
  private final Cache cache;
  private final NavigableMap<String, Member> members = new ConcurrentSkipListMap<>();
  private final List<Consumer<Event>> listeners = new CopyOnWriteArrayList<>();

  /** Futures of {@link #when}, each with the task that checks its condition. */
  private final Map<CompletableFuture<Void>, Runnable> waiting = new ConcurrentHashMap<>();

  private volatile boolean closed;

  /**
   * @param path the group's znode, created with the first member
   */
  public Group(ConclaveClient client, String path) {
    this.client = client;
    this.path = path;
    this.cache = client.cache(path, Cache.Depth.CHILDREN);
    cache.onChange(this::changed);
  }

  /** Begins to follow the group; completes when its members are known. */
  public CompletableFuture<Group> start() {
    return cache.start().thenApply(loaded -> this);
  }

  /**
   * Joins, and stays a member across lost sessions until it leaves. Completes when the server has
   * the member. If another session already has a member with that id, the new member waits until
   * that session ends.
   *
   * @param id the member's name for other clients; no slashes
   */
  public CompletableFuture<Membership> join(String id, byte[] data) {
    Membership membership = new Membership(client, childOf(path, id), data, () -> {});
    return membership.start();
  }

  /** All members by id, as a copy. */
  public NavigableMap<String, Member> members() {
    // TreeMap's own copy of a sorted map relies on a size that another thread may change.
    NavigableMap<String, Member> copy = new TreeMap<>();
    members.forEach(copy::put);
    return Collections.unmodifiableNavigableMap(copy);
  }

  public Optional<Member> member(String id) {
    return Optional.ofNullable(members.get(id));
  }

  /** The member that joined first. All clients that see the same members agree on it. */
  public Optional<Member> eldest() {
    return members.values().stream().min(Comparator.comparingLong(Member::token));
  }

  /** Reports all current members as joined, and then every change. */
  public Registration onChange(Consumer<Event> listener) {
    client
        .executor()
        .execute(() -> {
          members.values().forEach(member -> UserCode.notify(listener, new Joined(member)));
          listeners.add(listener);
        });
    return () -> listeners.remove(listener);
  }

  /**
   * Completes when the members meet the condition. Fails when the group or its client is closed, or
   * if {@code wanted} throws.
   */
  public CompletableFuture<Void> when(Predicate<NavigableMap<String, Member>> wanted) {
    CompletableFuture<Void> met = client.newFuture();
    Runnable look =
        () -> {
          if (!met.isDone()) {
            UserCode.run(
                () -> {
                  if (wanted.test(Collections.unmodifiableNavigableMap(members))) {
                    met.complete(null);
                  }
                },
                met::completeExceptionally);
          }
        };
    Registration end = client.onEnd(met::completeExceptionally);
    client
        .executor()
        .execute(() -> {
          if (closed) {
            met.completeExceptionally(new CancellationException("the group was closed"));
          }
          waiting.put(met, look);
          look.run();
          met.whenComplete((done, failure) -> {
            waiting.remove(met);
            end.close();
          });
        });
    return met;
  }

  /** Stops following the group. Memberships stay. */
  @Override
  public void close() {
    cache.close();
    client
        .executor()
        .execute(() -> {
          closed = true;
          waiting
              .keySet()
              .forEach(met ->
                  met.completeExceptionally(new CancellationException("the group was closed")));
        });
  }

  private void changed(Cache.Change change) {
    if (change.path().equals(path)) {
      return;
    }
    Node now = change.now();
    members.compute(
        Paths.name(change.path()), (id, old) -> now == null ? null : memberOf(change.path(), now));
    for (Event event : eventsOf(change.path(), change.before(), now)) {
      listeners.forEach(listener -> UserCode.notify(listener, event));
    }
    waiting.values().forEach(Runnable::run);
  }

  /** Returns both events for a member that left and rejoined between two reads. */
  private static List<Event> eventsOf(String at, @Nullable Node before, @Nullable Node now) {
    if (before != null && now != null && before.stat().czxid() == now.stat().czxid()) {
      return List.of(new DataChanged(memberOf(at, before), memberOf(at, now)));
    }
    List<Event> events = new ArrayList<>();
    if (before != null) {
      events.add(new Left(memberOf(at, before)));
    }
    if (now != null) {
      events.add(new Joined(memberOf(at, now)));
    }
    return events;
  }

  private static Member memberOf(String at, Node node) {
    return new Member(
        Paths.name(at),
        RetriedReads.data(node),
        node.stat().ephemeralOwner(),
        node.stat().czxid(),
        node.stat().ctimeMs());
  }

  static String childOf(String parent, String id) {
    String child = Paths.child(parent, id);
    String problem = id.indexOf('/') >= 0 ? "no slashes" : Paths.problem(child);
    if (problem != null) {
      throw new IllegalArgumentException("\"" + id + "\" can't name a znode: " + problem);
    }
    return child;
  }
}
