package conclave.client;

import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Stat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The asynchronous requests of a {@link ConclaveClient} for callers that expect success: a refusal
 * is a {@link RefusedException} of the future, not an {@link Outcome}. So a caller that ignores the
 * result of {@code join} doesn't take a refusal for success.
 */
public final class ThrowingClient {
  private final ConclaveClient client;

  ThrowingClient(ConclaveClient client) {
    this.client = client;
  }

  /** Creates a znode with the {@linkplain ConclaveClient#defaultAcl default ACL}. */
  public CompletableFuture<Created> create(String path, byte @Nullable [] data, CreateMode mode) {
    return client.create(path, data, mode).thenApply(Outcome::orThrow);
  }

  /** Creates a znode with these permissions. */
  public CompletableFuture<Created> create(
      String path, byte @Nullable [] data, CreateMode mode, List<Acl> acl) {
    return client.create(path, data, mode, acl).thenApply(Outcome::orThrow);
  }

  /** Creates a znode and its missing parents. */
  public CompletableFuture<Created> createWithParents(
      String path, byte @Nullable [] data, CreateMode mode) {
    return client.createWithParents(path, data, mode).thenApply(Outcome::orThrow);
  }

  /** Reads a znode. */
  public CompletableFuture<Node> getData(String path) {
    return client.getData(path).thenApply(Outcome::orThrow);
  }

  /** Replaces a znode's data, whatever its version. */
  public CompletableFuture<Stat> setData(String path, byte @Nullable [] data) {
    return client.setData(path, data).thenApply(Outcome::orThrow);
  }

  /** Replaces a znode's data if it has this version. */
  public CompletableFuture<Stat> setData(String path, byte @Nullable [] data, int version) {
    return client.setData(path, data, version).thenApply(Outcome::orThrow);
  }

  /** Reads the names of a znode's children. */
  public CompletableFuture<List<String>> getChildren(String path) {
    return client.getChildren(path).thenApply(outcome -> outcome.orThrow().names());
  }

  /** Deletes a znode that has no children, whatever its version. */
  public CompletableFuture<Void> delete(String path) {
    return client.delete(path).thenApply(Outcome::orThrow);
  }

  /** Deletes a znode that has no children if it has this version. */
  public CompletableFuture<Void> delete(String path, int version) {
    return client.delete(path, version).thenApply(Outcome::orThrow);
  }
}
