package conclave.failover;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Created;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.client.Refusal;
import conclave.client.RefusedException;
import conclave.client.SessionEndedException;
import conclave.client.SessionEvent;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the same znodes as Hadoop's ActiveStandbyElector. Each session has its own {@link
 * ConclaveClient}, so that a late request or event can't affect the next session.
 */
final class ClientZnodes implements Znodes {
  private static final Logger LOG = LoggerFactory.getLogger(ClientZnodes.class);

  static final String LOCK = "ActiveStandbyElectorLock";
  static final String BREADCRUMB = "ActiveBreadCrumb";

  private static final long CLOSE_WITHIN_MS = 2_000;

  private final FailoverConfig config;
  private final String lockPath;
  private final String breadcrumbPath;
  private final byte[] data;
  private final ZnodeAccess access;
  private final Consumer<Input> inbox;

  private final Map<Integer, CompletableFuture<ConclaveClient>> clients = new HashMap<>();
  private final Set<CompletableFuture<Boolean>> closing = ConcurrentHashMap.newKeySet();

  /**
   * @param data the identity that this controller writes into lock and breadcrumb
   */
  ClientZnodes(FailoverConfig config, String data, Consumer<Input> inbox) {
    this.config = config;
    this.inbox = inbox;
    this.data = data.getBytes(StandardCharsets.UTF_8);
    access = new ZnodeAccess(config);
    lockPath = config.parent() + "/" + LOCK;
    breadcrumbPath = config.parent() + "/" + BREADCRUMB;
  }

  @Override
  public synchronized void carryOut(Action action) {
    switch (action) {
      case Action.OpenSession open -> open(open.generation());
      case Action.CloseSession close -> close(close.generation());
      case Action.CreateLock create ->
          with(create.generation(), client -> createLock(create.generation(), client));
      case Action.ReadLock read -> with(read.generation(), client -> readLock(read, client));
      case Action.DeleteLock delete ->
          with(delete.generation(), client -> deleteLock(delete, client));
      case Action.ReadBreadcrumb read ->
          with(read.generation(), client -> readBreadcrumb(read.generation(), client));
      case Action.WriteBreadcrumb write ->
          with(write.generation(), client -> writeBreadcrumb(write, client));
      case Action.DeleteBreadcrumb delete ->
          with(delete.generation(), client -> deleteBreadcrumb(delete, client));
      default -> throw new IllegalArgumentException("action=" + action);
    }
  }

  // --- sessions

  private void open(int generation) {
    CompletableFuture<ConclaveClient> connected =
        ConclaveClient.connect(config.ensemble(), access.options().withRenewSession(false));
    clients.put(generation, connected);
    connected.whenComplete((client, failure) -> {
      if (failure != null) {
        inbox.accept(new Input.SessionLost(generation, ZnodeAccess.reason(failure)));
      } else {
        client.onSession(event -> hear(generation, client, event));
      }
    });
  }

  private void hear(int generation, ConclaveClient client, SessionEvent event) {
    switch (event.state()) {
      case CONNECTED ->
          inbox.accept(
              new Input.SessionConnected(generation, event.sessionId(), client.sessionTimeoutMs()));
      case CONNECTED_READ_ONLY, SUSPENDED ->
          inbox.accept(new Input.SessionSuspended(generation, client.certainFor().toMillis()));
      case LOST ->
          inbox.accept(
              new Input.SessionLost(
                  generation, "it expired, or the servers did not respond within its timeout"));
      case AUTH_FAILED ->
          inbox.accept(
              new Input.SessionLost(
                  generation, "the servers refuse the credentials of session.auth"));
      case CLOSED -> LOG.debug("Closed session 0x{}", Long.toHexString(event.sessionId()));
    }
  }

  private void close(int generation) {
    CompletableFuture<ConclaveClient> client = clients.remove(generation);
    if (client == null) {
      return;
    }
    CompletableFuture<Boolean> closed =
        client
            .thenCompose(ConclaveClient::closeAsync)
            // If closing fails, the session ends by its timeout.
            .handle((done, failure) -> failure == null);
    closing.add(closed);
    closed.thenRun(() -> closing.remove(closed));
  }

  /**
   * Waits for the sessions to close; otherwise the lock would remain until its session times out.
   */
  @Override
  public void close() {
    synchronized (this) {
      List.copyOf(clients.keySet()).forEach(this::close);
    }
    for (CompletableFuture<Boolean> one : List.copyOf(closing)) {
      one.copy().completeOnTimeout(false, CLOSE_WITHIN_MS, TimeUnit.MILLISECONDS).join();
    }
  }

  // --- znodes

  /** Ignores requests for a session that has ended. */
  private void with(int generation, Consumer<ConclaveClient> what) {
    CompletableFuture<ConclaveClient> client = clients.get(generation);
    if (client != null) {
      client.thenAccept(what);
    }
  }

  private void createLock(int generation, ConclaveClient client) {
    client
        .create(lockPath, data, CreateMode.EPHEMERAL, access.acl())
        .thenCompose(outcome ->
            outcome.was(Refusal.NO_NODE)
                ? access
                    .makeParent(client)
                    .thenCompose(
                        made -> client.create(lockPath, data, CreateMode.EPHEMERAL, access.acl()))
                : CompletableFuture.completedFuture(outcome))
        .whenComplete((outcome, failure) -> {
          if (failure != null) {
            fail(generation, failure);
          } else if (outcome.was(Refusal.NODE_EXISTS)) {
            inbox.accept(new Input.LockExists(generation));
          } else if (outcome instanceof Outcome.Done<Created> created) {
            inbox.accept(new Input.LockCreated(generation, created.result().stat().czxid()));
            access.protect(client, config.parent());
          } else {
            refuse(generation, outcome);
          }
        });
  }

  private void deleteLock(Action.DeleteLock delete, ConclaveClient client) {
    client
        .deleteSurely(lockPath, delete.czxid())
        .whenComplete((done, failure) -> {
          if (failure != null) {
            fail(delete.generation(), failure);
          } else {
            inbox.accept(new Input.LockDeleted(delete.generation()));
          }
        });
  }

  private void readLock(Action.ReadLock read, ConclaveClient client) {
    int generation = read.generation();
    if (!read.watch()) {
      client
          .getData(lockPath)
          .whenComplete((outcome, failure) -> see(generation, outcome, failure));
      return;
    }
    client
        .getDataAndWatch(lockPath)
        .whenComplete((outcome, failure) -> {
          see(generation, outcome == null ? null : outcome.map(w -> w.value()), failure);
          if (failure == null) {
            outcome.value().ifPresent(watched -> await(generation, watched.event()));
          }
        });
  }

  private void await(int generation, CompletableFuture<?> event) {
    event.whenComplete((fired, failure) -> {
      if (failure == null) {
        inbox.accept(new Input.LockChanged(generation));
      }
    });
  }

  private void see(int generation, @Nullable Outcome<Node> outcome, @Nullable Throwable failure) {
    if (failure != null || outcome == null) {
      fail(generation, failure);
    } else if (outcome.was(Refusal.NO_NODE)) {
      inbox.accept(new Input.LockSeen(generation, null));
    } else if (outcome instanceof Outcome.Done<Node> done) {
      inbox.accept(new Input.LockSeen(generation, znode(done.result())));
    } else {
      refuse(generation, outcome);
    }
  }

  private static Znode znode(Node node) {
    byte[] bytes = node.data();
    return new Znode(
        node.stat().czxid(),
        node.stat().version(),
        node.stat().ephemeralOwner(),
        bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8));
  }

  private void readBreadcrumb(int generation, ConclaveClient client) {
    client
        .getData(breadcrumbPath)
        .whenComplete((outcome, failure) -> {
          if (failure != null) {
            fail(generation, failure);
          } else if (outcome.was(Refusal.NO_NODE)) {
            inbox.accept(new Input.BreadcrumbSeen(generation, null));
          } else if (outcome instanceof Outcome.Done<Node> done) {
            inbox.accept(new Input.BreadcrumbSeen(generation, znode(done.result())));
          } else {
            refuse(generation, outcome);
          }
        });
  }

  private void writeBreadcrumb(Action.WriteBreadcrumb write, ConclaveClient client) {
    CompletableFuture<Outcome<Integer>> written =
        write.version() < 0
            ? client
                .create(breadcrumbPath, data, CreateMode.PERSISTENT, access.acl())
                .thenApply(outcome -> outcome.map(created -> created.stat().version()))
            : client
                .setData(breadcrumbPath, data, write.version())
                .thenApply(outcome -> outcome.map(stat -> stat.version()));
    int generation = write.generation();
    written.whenComplete((outcome, failure) -> {
      if (failure != null) {
        fail(generation, failure);
      } else if (outcome instanceof Outcome.Done<Integer> done) {
        inbox.accept(new Input.BreadcrumbWritten(generation, done.result()));
        if (write.version() >= 0) {
          access.protect(client, breadcrumbPath);
        }
      } else {
        inbox.accept(new Input.BreadcrumbRefused(generation));
      }
    });
  }

  private void deleteBreadcrumb(Action.DeleteBreadcrumb delete, ConclaveClient client) {
    client
        .delete(breadcrumbPath, delete.version())
        .whenComplete((outcome, failure) -> {
          if (failure != null) {
            fail(delete.generation(), failure);
          } else {
            // A breadcrumb with another version belongs to another node.
            inbox.accept(new Input.BreadcrumbDeleted(delete.generation()));
          }
        });
  }

  // --- failures

  private void refuse(int generation, Outcome<?> outcome) {
    inbox.accept(new Input.OperationFailed(generation, String.valueOf(outcome.refusal()), false));
  }

  private void fail(int generation, @Nullable Throwable failure) {
    Throwable cause = ConclaveException.causeOf(failure);
    if (cause instanceof SessionEndedException) {
      // The session event reports the failure with its reason.
      return;
    }
    boolean hopeless =
        cause instanceof RefusedException refused
            && (refused.error() == ErrorCode.NO_AUTH
                || refused.error() == ErrorCode.INVALID_ACL
                || refused.error() == ErrorCode.QUOTA_EXCEEDED);
    inbox.accept(new Input.OperationFailed(generation, ZnodeAccess.reason(cause), hopeless));
  }
}
