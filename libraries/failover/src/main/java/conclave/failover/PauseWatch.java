package conclave.failover;

import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.http.WorkerPool;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies a controller when automatic failover is paused or resumed. It uses its own session,
 * because the controller has none while its node is out of the election.
 */
final class PauseWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PauseWatch.class);

  /** The name of the znode that exists while failover is paused, a sibling of the lock. */
  static final String ZNODE = "FailoverPaused";

  private static final long RECONNECT_MS = 1_000;
  private static final long RETRY_MS = 10_000;

  private final FailoverConfig config;
  private final Consumer<Input> inbox;
  private final Executor reconnects =
      new WorkerPool(
          1, WorkerPool.UNBOUNDED, new DefaultThreadFactory("conclave-failover-pause", true));
  private CompletableFuture<ConclaveClient> client;
  private boolean closed;

  PauseWatch(FailoverConfig config, Consumer<Input> inbox) {
    this.config = config;
    this.inbox = inbox;
    client = connect();
  }

  static String path(FailoverConfig config) {
    return config.parent() + "/" + ZNODE;
  }

  private CompletableFuture<ConclaveClient> connect() {
    CompletableFuture<ConclaveClient> connecting =
        ConclaveClient.connect(config.ensemble(), new ZnodeAccess(config).options());
    connecting.whenComplete((connected, failure) -> {
      if (failure != null) {
        // The controller's own session fails as well, and its event reports the reason.
        reconnectAfter(RECONNECT_MS);
      } else {
        connected.watch(path(config)).forEach(this::report, this::fail);
      }
    });
    return connecting;
  }

  private void report(Optional<Node> found) {
    inbox.accept(new Input.Paused(found.isPresent(), found.map(PauseWatch::text).orElse("")));
  }

  static String text(Node node) {
    byte[] data = node.data();
    String text = data == null ? "" : new String(data, StandardCharsets.UTF_8).strip();
    return text.isEmpty() ? "by an unnamed operator" : text;
  }

  private void fail(Throwable failure) {
    LOG.warn(
        "Cannot read {}, so this node doesn't notice pauses of automatic failover: {}",
        path(config),
        ZnodeAccess.reason(failure));
    reconnectAfter(RETRY_MS);
  }

  private void reconnectAfter(long ms) {
    CompletableFuture.delayedExecutor(ms, TimeUnit.MILLISECONDS, reconnects)
        .execute(this::reconnect);
  }

  private synchronized void reconnect() {
    if (!closed) {
      client.thenAccept(ConclaveClient::closeAsync);
      client = connect();
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    client.thenAccept(ConclaveClient::closeAsync);
  }
}
