package conclave.server.transport;

import conclave.http.PageThread;
import conclave.protocol.status.ClientKind;
import conclave.protocol.status.ClientTie;
import conclave.replica.Serving;
import conclave.replica.admission.ClientGate;
import conclave.replica.admission.MovableClient;
import conclave.replica.admission.OtherMembers;
import conclave.replica.admission.ReleaseQueue;
import conclave.server.admin.DaemonThreads;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the {@link ClientGate} for a time, and releases the clients of both APIs at a rate. Its
 * methods block, and belong to {@link #thread}. Without an order, it has no timer.
 */
public final class ClientRelease implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ClientRelease.class);
  private static final long TICK_MS = 100;
  private static final long ANSWER_SECONDS = 5;
  private static final long HEARTBEAT_WITHIN_MS = 1_000;
  private static final int TICKS_PER_LEASE_CHECK = 5;
  private static final int TICKS_PER_PROBE = 50;

  /** The rest of the server. */
  public interface Host {
    /** Returns the clients, by the event loops that own them. */
    Map<Executor, List<MovableClient>> clients();

    long shortestLeaseSeconds();

    CompletableFuture<OtherMembers> otherMembers();

    CompletableFuture<List<Long>> silentMembers();

    /** The other members that the leader doesn't count as up. */
    List<Long> downMembers();
  }

  /**
   * A client at one moment.
   *
   * @param tie null if it can be released
   */
  public record Counted(
      MovableClient client, Executor eventLoop, ClientKind kind, @Nullable ClientTie tie) {
    public void release(Set<ClientTie> despite) {
      eventLoop.execute(() -> client.release(despite));
    }
  }

  private final PageThread thread = new PageThread(DaemonThreads.named("conclave-admin-clients"));
  private final ClientGate gate;
  private final IoLoops loops;
  private final Host host;
  private ReleaseQueue<Counted> queue = new ReleaseQueue<>(List.of(), 1, 0);
  private Set<ClientTie> queuedDespite = Set.of();

  /** Null while no tick is scheduled. */
  private @Nullable OtherMembers others;

  /** The latest search for members that hang. */
  private CompletableFuture<List<Long>> probe = new CompletableFuture<>();

  private long ticks;
  private long cancellations;

  public ClientRelease(ClientGate gate, IoLoops loops, Host host) {
    this.gate = gate;
    this.loops = loops;
    this.host = host;
  }

  /** Any thread. */
  public PageThread thread() {
    return thread;
  }

  /** Returns all clients in a random order, each with its first tie other than these. */
  public List<Counted> count(Set<ClientTie> despite) {
    List<Counted> all = new ArrayList<>();
    host.clients()
        .forEach((loop, clients) ->
            all.addAll(
                CompletableFuture.supplyAsync(() -> count(loop, clients, despite), loop)
                    .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
                    .join()));
    Collections.shuffle(all);
    return all;
  }

  private static List<Counted> count(
      Executor loop, List<MovableClient> clients, Set<ClientTie> despite) {
    List<Counted> counted = new ArrayList<>();
    for (MovableClient client : clients) {
      ClientKind kind = client.kind();
      if (kind != null) {
        Optional<ClientTie> tie =
            client.ties().stream().filter(each -> !despite.contains(each)).sorted().findFirst();
        counted.add(new Counted(client, loop, kind, tie.orElse(null)));
      }
    }
    return counted;
  }

  /**
   * Sets the times of {@link ClientGate#drainUntil} and {@link ClientGate#steerUntil}. A negative
   * time changes nothing. Returns why this member must admit all clients, or null.
   */
  public @Nullable String refuseClients(long drainMs, long steerMs, int ensembleSize) {
    if (others == null && Math.max(drainMs, steerMs) > 0) {
      OtherMembers first = observe();
      String obstacle = first.failureSince(first);
      if (obstacle != null) {
        return obstacle;
      }
      LOG.info("Refusing clients at an administrator's request, so that they use other members.");
      others = first;
      probe = new CompletableFuture<>();
      gate.shortestLease(host.shortestLeaseSeconds());
      scheduleTick();
    }
    if (drainMs >= 0) {
      gate.drainUntil(nowMs() + drainMs);
    }
    if (steerMs >= 0) {
      gate.steerUntil(nowMs() + steerMs, ensembleSize);
    }
    return null;
  }

  /**
   * Returns why no client may be released, or null. One attempt at a member that hangs can take a
   * client's whole timeout, and ZooKeeper's C client can get stuck at one that is down
   * (ZOOKEEPER-2466).
   */
  public @Nullable String checkMembers() {
    List<Long> silent = host.silentMembers().orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS).join();
    List<Long> failed = silent.isEmpty() ? lastinglyDown() : silent;
    return failed.isEmpty()
        ? null
        : "server %s %s, so clients that move there could lose their sessions and leases"
            .formatted(
                failed.get(0),
                silent.isEmpty() ? "has no leader, lags, or has a hung disk" : "doesn't answer");
  }

  /** That a member has just joined the leader is known here only with the next heartbeat. */
  private List<Long> lastinglyDown() {
    long endMs = nowMs() + HEARTBEAT_WITHIN_MS;
    while (!host.downMembers().isEmpty() && nowMs() < endMs) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(TICK_MS));
    }
    return host.downMembers();
  }

  /** Replaces the clients that wait to be released. They stay unless this member steers clients. */
  public void release(List<Counted> clients, Set<ClientTie> despite, long perSecond) {
    if (others != null && !clients.isEmpty()) {
      LOG.info("Releasing {} clients, at most {} a second.", clients.size(), perSecond);
      queue = new ReleaseQueue<>(clients, perSecond, nowMs());
      queuedDespite = despite;
    }
  }

  private OtherMembers observe() {
    return host.otherMembers()
        .completeOnTimeout(OtherMembers.NONE, ANSWER_SECONDS, TimeUnit.SECONDS)
        .join();
  }

  private void scheduleTick() {
    loops.after(
        TICK_MS,
        () -> {
          try {
            thread.execute(this::tick);
          } catch (RejectedExecutionException busy) {
            scheduleTick();
          }
        });
  }

  private void tick() {
    OtherMembers latest = observe();
    String failure =
        probe.getNow(List.of()).isEmpty()
            ? latest.failureSince(Objects.requireNonNull(others))
            : "another member doesn't answer";
    long nowMs = nowMs();
    if (failure != null || !gate.isClosed(nowMs)) {
      LOG.info(
          "Admitting all clients again: {}.", failure == null ? "the request has ended" : failure);
      cancellations += failure == null ? 0 : 1;
      gate.open();
      queue.clear();
      others = null;
      return;
    }
    others = latest;
    scheduleTick();
    if (!gate.isSteering(nowMs)) {
      // No command watches the other members any more.
      queue.clear();
    }
    if (++ticks % TICKS_PER_LEASE_CHECK == 0) {
      gate.shortestLease(host.shortestLeaseSeconds());
    }
    if (ticks % TICKS_PER_PROBE == 0) {
      probe = host.silentMembers();
    }
    queue
        .poll(nowMs, each -> begin(each.client(), nowMs))
        .forEach(each -> each.release(queuedDespite));
  }

  private boolean begin(MovableClient client, long nowMs) {
    String address = client.etcdAddress();
    return address == null || gate.beginEtcdRelease(address, nowMs);
  }

  /** The number of clients that wait to be released. */
  public int pending() {
    return queue.size();
  }

  /** How often a change among the other members has ended a refusal. */
  public long cancellations() {
    return cancellations;
  }

  public boolean servesSessions() {
    return loops.serving() == Serving.ALL;
  }

  private static long nowMs() {
    return System.nanoTime() / 1_000_000;
  }

  /** Any thread. */
  @Override
  public void close() {
    thread.close();
  }
}
