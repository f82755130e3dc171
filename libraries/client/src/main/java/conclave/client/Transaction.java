package conclave.client;

import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Several changes that are applied atomically, created by {@link ConclaveClient#transaction}.
 *
 * <pre>{@code
 * client.transaction()
 *     .check("/config", 7)
 *     .setData("/config/url", url, ConclaveClient.ANY_VERSION)
 *     .delete("/config/draft", ConclaveClient.ANY_VERSION)
 *     .commit();
 * }</pre>
 *
 * <p>Not thread-safe. Can be {@linkplain #commit committed} once.
 */
public final class Transaction {
  private final ConclaveClient client;
  private final List<Request> ops = new ArrayList<>();
  private boolean committed;

  Transaction(ConclaveClient client) {
    this.client = client;
  }

  public Transaction create(String path, byte @Nullable [] data, CreateMode mode) {
    return create(path, data, mode, Acl.OPEN);
  }

  public Transaction create(String path, byte @Nullable [] data, CreateMode mode, List<Acl> acl) {
    ops.add(client.createRequest(path, data, mode, acl, 0));
    return this;
  }

  public Transaction createWithTtl(
      String path, byte @Nullable [] data, CreateMode mode, List<Acl> acl, long ttlMs) {
    ops.add(client.createRequest(path, data, mode, acl, ttlMs));
    return this;
  }

  public Transaction delete(String path, int version) {
    ops.add(new Request.Delete(client.onServer(path), version));
    return this;
  }

  public Transaction setData(String path, byte @Nullable [] data, int version) {
    ops.add(new Request.SetData(client.onServer(path), data, version));
    return this;
  }

  /** Adds the condition that the znode has this version. */
  public Transaction check(String path, int version) {
    ops.add(new Request.Check(client.onServer(path), version));
    return this;
  }

  /** The number of operations. */
  public int size() {
    return ops.size();
  }

  /**
   * Sends the transaction. A refused operation is an outcome, every other failure an exception of
   * the future.
   */
  public CompletableFuture<TransactionOutcome> commit() {
    if (committed) {
      throw new IllegalStateException("the transaction has already been committed");
    }
    committed = true;
    return client.commit(List.copyOf(ops));
  }
}
