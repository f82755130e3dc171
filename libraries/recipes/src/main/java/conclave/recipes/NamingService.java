package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.ConnectionLostException;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.client.Refusal;
import conclave.client.Registration;
import conclave.client.Transaction;
import conclave.client.TransactionOutcome;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Names with values: a name is a path below the service's znode, its value the data of that znode.
 * Also creates unique names.
 *
 * <p><b>Guarantee.</b> Names belong to no session and stay until they are unbound. A value changes
 * only from the version that the caller has seen; versions start again when a name is unbound.
 * {@link #bind}, {@link #rebind} and {@link #unbind} are applied exactly once, even if connections
 * are lost: each is one transaction with a write to {@code ROOT.journal}. A client without
 * permission to create that journal sends the change alone. If its answer is lost, the call fails
 * with a {@link ConnectionLostException}, and {@link #lookup} shows whether it was applied. {@link
 * #uniqueName} never returns a name twice, and may skip numbers. Thread-safe.
 */
public final class NamingService {
  /**
   * A name with its value.
   *
   * @param version the number of changes of the value; for {@link #rebind} and {@link #unbind}
   */
  public record Binding(String name, String value, int version) {}

  private final ConclaveClient client;
  private final String root;
  private final Journal journal;
  private volatile String keptParent = "";

  /**
   * @param root the service's znode, created with the first name
   */
  public NamingService(ConclaveClient client, String root) {
    this.client = client;
    this.root = root;
    this.journal = new Journal(client, root.equals(Paths.ROOT) ? "/names" : root);
  }

  /** Binds a new name to a value; refused with NODE_EXISTS when the name is bound. */
  public CompletableFuture<Outcome<Binding>> bind(String name, String value) {
    return RecipeCalls.cancellable(client, call -> bind(call, name, value));
  }

  private CompletableFuture<Outcome<Binding>> bind(
      CompletableFuture<?> call, String name, String value) {
    String path = pathOf(name);
    byte[] data = value.getBytes(UTF_8);
    return RecipeCalls.below(
            client,
            () ->
                change(
                    call,
                    transaction -> transaction.create(path, data, CreateMode.PERSISTENT),
                    () ->
                        client
                            .create(path, data, CreateMode.PERSISTENT)
                            .thenApply(NamingService::done)),
            outcome -> outcome.was(Refusal.NO_NODE),
            () -> RecipeCalls.untilAnswered(client, () -> client.ensurePath(Paths.parent(path))))
        .thenApply(outcome -> outcome.map(made -> new Binding(name, value, 0)));
  }

  /**
   * Applies a change exactly once.
   *
   * @param alone the same change without a journal
   */
  private CompletableFuture<Outcome<Boolean>> change(
      CompletableFuture<?> call,
      Consumer<Transaction> change,
      Supplier<CompletableFuture<Outcome<Boolean>>> alone) {
    return journal
        .makeUnless(call, change)
        .thenApply(NamingService::outcomeOf)
        .exceptionallyCompose(failure -> {
          Throwable cause = ConclaveException.causeOf(failure);
          return journal.isRefused(cause) ? alone.get() : CompletableFuture.failedFuture(cause);
        });
  }

  private static Outcome<Boolean> done(Outcome<?> outcome) {
    return outcome.map(result -> true);
  }

  private static Outcome<Boolean> outcomeOf(TransactionOutcome outcome) {
    if (outcome instanceof TransactionOutcome.RolledBack refused) {
      for (Refusal refusal : Refusal.values()) {
        if (refused.because(refusal)) {
          return new Outcome.Refused<>(refusal, refused.op(), refused.path());
        }
      }
    }
    outcome.orThrow();
    return new Outcome.Done<>(true);
  }

  /** The current value of a name. */
  public CompletableFuture<Optional<Binding>> lookup(String name) {
    return RetriedReads.node(client, pathOf(name))
        .thenApply(found -> found.map(node -> bindingOf(name, node)));
  }

  /** Changes a value; refused with BAD_VERSION when another client has changed it. */
  public CompletableFuture<Outcome<Binding>> rebind(Binding seen, String value) {
    String path = pathOf(seen.name());
    byte[] data = value.getBytes(UTF_8);
    if (seen.version() == ConclaveClient.ANY_VERSION) {
      // Only the server knows the new version.
      return client
          .setData(path, data, seen.version())
          .thenApply(
              outcome -> outcome.map(stat -> new Binding(seen.name(), value, stat.version())));
    }
    return RecipeCalls.cancellable(
        client,
        call ->
            change(
                    call,
                    transaction -> transaction.setData(path, data, seen.version()),
                    () -> client.setData(path, data, seen.version()).thenApply(NamingService::done))
                .thenApply(outcome ->
                    outcome.map(done -> new Binding(seen.name(), value, seen.version() + 1))));
  }

  /** Removes a name; refused with BAD_VERSION when another client has changed its value. */
  public CompletableFuture<Outcome<Void>> unbind(Binding seen) {
    String path = pathOf(seen.name());
    return RecipeCalls.cancellable(
        client,
        call ->
            change(
                    call,
                    transaction -> transaction.delete(path, seen.version()),
                    () -> client.delete(path, seen.version()).thenApply(NamingService::done))
                .thenApply(outcome -> outcome.map(done -> null)));
  }

  /** The names directly below a name, sorted; for the empty name, those at the top. */
  public CompletableFuture<List<String>> list(String name) {
    return RetriedReads.names(client, name.isEmpty() ? root : pathOf(name))
        .thenApply(names -> names.stream().sorted().toList());
  }

  /**
   * Reports the current value of a name and every change, on the client's thread; empty while the
   * name isn't bound.
   */
  public Registration follow(String name, Consumer<Optional<Binding>> listener) {
    return RetriedReads.follow(
        client, pathOf(name), found -> listener.accept(found.map(node -> bindingOf(name, node))));
  }

  /**
   * Creates a name that never existed before: the prefix with a growing number of ten digits, bound
   * to the value. After a lost connection it is created again, and the first name may stay behind.
   *
   * @param prefix may have slashes, and may be empty
   */
  public CompletableFuture<String> uniqueName(String prefix, String value) {
    String path = Paths.child(root, prefix);
    return RecipeCalls.untilAnswered(
            client,
            () ->
                RecipeCalls.below(
                    client,
                    () ->
                        client.create(
                            path, value.getBytes(UTF_8), CreateMode.PERSISTENT_SEQUENTIAL),
                    outcome -> outcome.was(Refusal.NO_NODE),
                    () -> client.ensurePath(Paths.parent(path))))
        .thenCompose(outcome ->
            keepCounter(Paths.parent(outcome.orThrow().path())).thenApply(kept -> outcome))
        .thenApply(outcome -> {
          int above = root.equals(Paths.ROOT) ? 1 : root.length() + 1;
          return outcome.orThrow().path().substring(above);
        });
  }

  /** If a lock has created the parent, its deletion would let the numbers begin again. */
  private CompletableFuture<Void> keepCounter(String parent) {
    return parent.equals(keptParent)
        ? CompletableFuture.completedFuture(null)
        : RecipeCalls.untilAnswered(client, () -> client.ensurePath(parent))
            .thenRun(() -> keptParent = parent)
            // The name is bound, also if this client may not read the parent.
            .exceptionally(failure -> null);
  }

  private String pathOf(String name) {
    if (name.startsWith("/")) {
      throw new IllegalArgumentException("\"" + name + "\": a name must not begin with a slash");
    }
    return Paths.child(root, name);
  }

  private static Binding bindingOf(String name, Node node) {
    return new Binding(name, RetriedReads.text(node), node.stat().version());
  }
}
