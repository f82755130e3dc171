package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.Cache;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Node;
import conclave.client.Registration;
import conclave.client.SessionEvent;
import conclave.client.UserCode;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A consumer of a {@link PartitionGroup}, which describes the guarantees. Thread-safe; the listener
 * runs on the client's thread.
 */
public final class PartitionConsumer implements Registration {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionConsumer.class);

  private static final Duration COALESCE_FOR = Duration.ofMillis(5);

  /** Receives the consumer's partitions. Must not block. */
  public interface Listener {
    /**
     * The partition belongs to this consumer.
     *
     * @param token the fencing token, to be sent with every write for the partition
     */
    void assigned(Partition partition, long token);

    /**
     * The partition goes to another consumer when the future completes. By then all work on it must
     * have ended.
     */
    CompletableFuture<Void> revoked(Partition partition);

    /**
     * The partition is lost: with the session, because another client has deleted its znode, or at
     * the limit of {@link #stop}. Another consumer may own it already.
     */
    void lost(Partition partition);
  }

  private enum Phase {
    TAKING,
    OWNED,
    REVOKING,
    RELEASING
  }

  private static final class Holding {
    /** The client, bound to the session of the owner's znode. */
    final ConclaveClient bound;

    Phase phase = Phase.TAKING;
    long token;
    boolean verifying;

    Holding(ConclaveClient bound) {
      this.bound = bound;
    }
  }

  private final ConclaveClient client;
  private final PartitionGroup group;
  private final String id;
  private final Listener listener;
  private final Membership membership;
  private final Cache cache;
  private final SortedMap<Partition, Holding> holdings = new TreeMap<>();
  private final SortedMap<Partition, Holding> owned = new ConcurrentSkipListMap<>();
  private final CompletableFuture<Void> gone;

  private @Nullable Registration session;
  private boolean planning;
  private boolean lookingSoon;
  private boolean closed;

  private final Retries retries;

  private boolean finishing;

  PartitionConsumer(ConclaveClient client, PartitionGroup group, String id, Listener listener) {
    this.client = client;
    this.gone = client.newFuture();
    this.group = group;
    this.id = id;
    this.listener = listener;
    this.retries = new Retries(client, "the consumer " + id + " of " + group.path());
    this.membership =
        new Membership(client, Group.childOf(group.membersPath(), id), new byte[0], this::lookSoon);
    this.cache = client.cache(group.path(), Cache.Depth.TREE);
  }

  CompletableFuture<PartitionConsumer> start() {
    return Started.orClosed(
        RecipeCalls.untilAnswered(client, () -> client.ensurePath(group.ownersPath()))
            .thenCompose(made -> cache.start())
            .thenCompose(loaded -> {
              cache.onChange(change -> lookSoon());
              session = client.onSession(this::sessionChanged);
              return membership.start();
            })
            .thenApply(joined -> {
              lookSoon();
              return this;
            }),
        this::close);
  }

  public String id() {
    return id;
  }

  /** The current partitions with their tokens. */
  public SortedMap<Partition, Long> owned() {
    SortedMap<Partition, Long> tokens = new TreeMap<>();
    owned.forEach((partition, holding) -> {
      // The client's thread may be blocked, and learn of a lost session late.
      if (!holding.bound.certainFor().isZero()) {
        tokens.put(partition, holding.token);
      }
    });
    return tokens;
  }

  /** Whether this consumer assigns the partitions. */
  public boolean isPlanner() {
    return membership.isIn() && id.equals(eldest());
  }

  /** Revokes all partitions and leaves; completes when that is done. */
  public CompletableFuture<Void> leave() {
    client.delayClose(gone);
    RecipeCalls.onClientThread(
        client,
        gone,
        () -> {
          closed = true;
          if (client.isEnded()) {
            gone.complete(null);
          }
          lookSoon();
        });
    return gone.copy();
  }

  /** Leaves. Partitions whose revocation hasn't completed at the limit are lost. */
  @Override
  public CompletableFuture<Boolean> stop(Duration within) {
    return Stopping.within(client, within, leave(), this::abandonAll);
  }

  private boolean abandonAll() {
    List<Map.Entry<Partition, Holding>> inUse = List.copyOf(owned.entrySet());
    inUse.forEach(held -> lose(held.getKey(), held.getValue()));
    return !inUse.isEmpty();
  }

  private void lose(Partition partition, Holding holding) {
    if (owned.remove(partition, holding)) {
      UserCode.notify(listener::lost, partition);
      release(partition, holding);
    }
  }

  /** Leaves, without waiting. */
  @Override
  public void close() {
    leave();
  }

  private void sessionChanged(SessionEvent news) {
    switch (news.state()) {
      case LOST, CLOSED, AUTH_FAILED -> {
        List<Partition> held = new ArrayList<>(owned.keySet());
        holdings.clear();
        owned.clear();
        held.forEach(partition -> UserCode.notify(listener::lost, partition));
        if (client.isEnded()) {
          gone.complete(null);
        }
        lookSoon();
      }
      case CONNECTED -> lookSoon();
      default -> {
        // The session may continue, so there is nothing to do until it is lost.
      }
    }
  }

  private void lookSoon() {
    client
        .executor()
        .execute(() -> {
          if (!lookingSoon) {
            lookingSoon = true;
            RecipeCalls.later(client, COALESCE_FOR, this::look, client.newFuture());
          }
        });
  }

  private void look() {
    lookingSoon = false;
    if (closed && holdings.isEmpty()) {
      finish();
      return;
    }
    if (!closed && membership.isIn() && id.equals(eldest())) {
      plan();
    }
    SortedSet<Partition> mine = closed || !membership.isIn() ? new TreeSet<>() : planned();
    for (Map.Entry<Partition, Holding> held : List.copyOf(owned.entrySet())) {
      verify(held.getKey(), held.getValue());
      if (held.getValue().phase == Phase.OWNED && !mine.contains(held.getKey())) {
        revoke(held.getKey(), held.getValue());
      }
    }
    for (Partition partition : mine) {
      boolean taken = cache.get(ownerPath(partition)).isPresent();
      if (!holdings.containsKey(partition) && (!taken || isOfThisSession(partition))) {
        take(partition);
      }
    }
  }

  private void finish() {
    if (finishing) {
      return;
    }
    finishing = true;
    RecipeCalls.close(session);
    cache.close();
    membership
        .leave()
        .whenComplete((left, failure) -> {
          if (failure == null) {
            gone.complete(null);
          } else {
            gone.completeExceptionally(ConclaveException.causeOf(failure));
          }
        });
  }

  private @Nullable String eldest() {
    String eldest = null;
    long least = Long.MAX_VALUE;
    for (String name : cache.children(group.membersPath())) {
      Node node = cache.get(Paths.child(group.membersPath(), name)).orElse(null);
      if (node != null && node.stat().czxid() < least) {
        least = node.stat().czxid();
        eldest = name;
      }
    }
    return eldest;
  }

  private SortedSet<Partition> planned() {
    SortedSet<Partition> mine = new TreeSet<>();
    SortedSet<Partition> all = partitions();
    assignment()
        .forEach((partition, member) -> {
          if (member.equals(id) && all.contains(partition)) {
            mine.add(partition);
          }
        });
    return mine;
  }

  private SortedMap<Partition, String> assignment() {
    Node node = cache.get(group.assignmentPath()).orElse(null);
    if (node == null) {
      return new TreeMap<>();
    }
    try {
      return PartitionGroup.readAssignment(RetriedReads.text(node));
    } catch (IllegalArgumentException e) {
      LOG.warn(
          "Replacing the invalid partition assignment in {}: {}",
          group.assignmentPath(),
          e.getMessage());
      return new TreeMap<>();
    }
  }

  private SortedSet<Partition> partitions() {
    SortedSet<Partition> all = new TreeSet<>();
    for (String topic : cache.children(group.topicsPath())) {
      Node node = cache.get(Paths.child(group.topicsPath(), topic)).orElse(null);
      String count = node == null ? "" : RetriedReads.text(node);
      if (count.matches("\\d{1,6}")) {
        for (int i = 0; i < Integer.parseInt(count); i++) {
          all.add(new Partition(topic, i));
        }
      }
    }
    return all;
  }

  private void plan() {
    SortedMap<Partition, String> before = assignment();
    SortedMap<Partition, String> wanted =
        PartitionBalance.spread(
            partitions(), new TreeSet<>(cache.children(group.membersPath())), before);
    if (planning || wanted.equals(before)) {
      return;
    }
    planning = true;
    byte[] json = PartitionGroup.writeAssignment(wanted);
    Node there = cache.get(group.assignmentPath()).orElse(null);
    ConclaveClient bound = client.inThisSession();
    (there == null
            ? bound.create(group.assignmentPath(), json, CreateMode.PERSISTENT)
            : bound.setData(group.assignmentPath(), json, there.stat().version()))
        .whenComplete((outcome, failure) -> {
          planning = false;
          lookAgain(failure);
        });
  }

  /** Checks again after a failure or a refusal, because only a success causes an event. */
  private void lookAgain(@Nullable Throwable failure) {
    if (failure == null) {
      retries.later(this::lookSoon);
    } else {
      retries.later(failure, this::lookSoon);
    }
  }

  private void take(Partition partition) {
    Holding holding = new Holding(client.inThisSession());
    holdings.put(partition, holding);
    Claim.make(holding.bound, ownerPath(partition), id.getBytes(UTF_8))
        .whenComplete((token, failure) -> {
          if (holdings.get(partition) != holding) {
            return;
          }
          if (token == null || token.isEmpty()) {
            holdings.remove(partition);
            lookAgain(failure);
            return;
          }
          retries.succeeded();
          holding.token = token.get();
          if (closed || RecipeCalls.hasLostItsSession(client)) {
            release(partition, holding);
            return;
          }
          holding.phase = Phase.OWNED;
          owned.put(partition, holding);
          UserCode.run(() -> listener.assigned(partition, holding.token));
          lookSoon();
        });
  }

  private boolean isOfThisSession(Partition partition) {
    return cache
        .get(ownerPath(partition))
        .filter(node -> node.stat().ephemeralOwner() == membership.sessionId())
        .isPresent();
  }

  private void revoke(Partition partition, Holding holding) {
    holding.phase = Phase.REVOKING;
    UserCode.call(() -> listener.revoked(partition))
        .whenComplete((done, failure) -> {
          if (failure != null) {
            LOG.warn(
                "Releasing partition {} although its listener failed to revoke it",
                partition,
                failure);
          }
          client.executor().execute(() -> release(partition, holding));
        });
  }

  private void release(Partition partition, Holding holding) {
    if (holdings.get(partition) != holding || holding.phase == Phase.RELEASING) {
      return;
    }
    holding.phase = Phase.RELEASING;
    owned.remove(partition);
    Claim.release(holding.bound, ownerPath(partition), holding.token)
        .thenRun(() -> {
          holdings.remove(partition, holding);
          lookSoon();
        });
  }

  /** Notices that another client has deleted the owner's znode. The cache may only lag behind. */
  private void verify(Partition partition, Holding holding) {
    String path = ownerPath(partition);
    if (holding.verifying
        || cache.get(path).filter(node -> node.stat().czxid() == holding.token).isPresent()) {
      return;
    }
    holding.verifying = true;
    RecipeCalls.untilAnswered(holding.bound, () -> holding.bound.exists(path))
        .whenComplete((found, failure) -> {
          holding.verifying = false;
          if (found != null && found.filter(stat -> stat.czxid() == holding.token).isEmpty()) {
            if (owned.get(partition) == holding) {
              LOG.warn("Lost the partition {}: another client has deleted {}", partition, path);
            }
            lose(partition, holding);
          }
        });
  }

  private String ownerPath(Partition partition) {
    return Paths.child(group.ownersPath(), partition.toString());
  }
}
