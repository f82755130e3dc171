package conclave.recipes;

import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Registration;
import conclave.client.UserCode;
import conclave.client.Watched;
import conclave.protocol.Paths;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Observes an election. It watches only the leader's znode, so changes of other candidates cause no
 * event. Confined to the client's thread.
 */
final class LeaderWatch {
  private final ConclaveClient client;
  private final ContenderQueue queue;
  private final Consumer<Optional<Leader>> listener;
  private final Retries retries;
  private final Watching watching;
  private @Nullable Optional<Leader> latest;
  private boolean closed;

  private LeaderWatch(
      ConclaveClient client, ContenderQueue queue, Consumer<Optional<Leader>> listener) {
    this.client = client;
    this.queue = queue;
    this.listener = listener;
    this.retries = new Retries(client, "the observer of " + queue.path());
    this.watching = new Watching(failure -> retries.later(failure, this::look));
  }

  static Registration follow(
      ConclaveClient client, ContenderQueue queue, Consumer<Optional<Leader>> listener) {
    LeaderWatch watch = new LeaderWatch(client, queue, listener);
    client.executor().execute(watch::look);
    return () -> client.executor().execute(watch::close);
  }

  static CompletableFuture<List<Leader>> candidates(ConclaveClient client, ContenderQueue queue) {
    return RetriedReads.names(client, queue.path())
        .thenCompose(names -> RetriedReads.nodes(client, queue.path(), queue.inOrder(names)))
        .thenApply(found -> found.values().stream().map(LeaderWatch::leader).toList());
  }

  private static Leader leader(Node node) {
    return new Leader(RetriedReads.text(node), node.stat().czxid());
  }

  private void look() {
    if (closed) {
      return;
    }
    ConclaveClient session = RecipeCalls.inOneSession(client);
    watching.read(
        session,
        () -> session.getChildrenAndWatch(queue.path()),
        read ->
            read.value()
                .ifPresentOrElse(
                    children -> lookAtFirst(session, children), () -> awaitContainer(session)));
  }

  private void lookAtFirst(ConclaveClient session, Watched<Children> children) {
    List<String> candidates = queue.inOrder(children.value().names());
    if (candidates.isEmpty()) {
      report(Optional.empty(), children);
      return;
    }
    children.event().cancel(false);
    watching.read(
        session,
        () -> session.getDataAndWatch(Paths.child(queue.path(), candidates.get(0))),
        read ->
            read.value()
                .ifPresentOrElse(
                    first -> report(Optional.of(leader(first.value())), first), this::look));
  }

  private void awaitContainer(ConclaveClient session) {
    watching.read(
        session,
        () -> session.existsAndWatch(queue.path()),
        found -> {
          if (found.value().isPresent()) {
            found.event().cancel(false);
            look();
          } else {
            report(Optional.empty(), found);
          }
        });
  }

  private void report(Optional<Leader> leader, Watched<?> untilChanged) {
    retries.succeeded();
    watching.await(untilChanged, event -> look());
    if (!closed && !leader.equals(latest)) {
      latest = leader;
      UserCode.notify(listener, leader);
    }
  }

  private void close() {
    closed = true;
    retries.cancel();
    watching.close();
  }
}
