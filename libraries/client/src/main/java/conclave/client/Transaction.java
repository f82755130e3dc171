package conclave.client;

import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.Stat;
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
 * <p>{@link #createIfAbsent}, {@link #tryDelete}, {@link #deleteRecursive}, {@link #checkAbsent}
 * and {@link #checkStat} are ClickHouse Keeper's operations. If the ensemble lacks them, the client
 * emulates them. The changes are still atomic, but take several requests, so later requests may be
 * executed first.
 *
 * <p>Not thread-safe. Can be {@linkplain #commit committed} once.
 *
 * <p>The emulations of {@code checkStat} and {@code deleteRecursive} read before the transaction,
 * so put them before its other operations on the same znode or its children. An emulated {@code
 * deleteRecursive} has at most 768 KiB of paths. It needs READ permission, and so does an emulated
 * {@code createIfAbsent} of an existing znode.
 */
public final class Transaction {
  private final ConclaveClient client;
  private final List<Request> ops = new ArrayList<>();
  private boolean committed;

  Transaction(ConclaveClient client) {
    this.client = client;
  }

  public Transaction create(String path, byte @Nullable [] data, CreateMode mode) {
    return create(path, data, mode, client.defaultAcl());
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

  /**
   * Like {@link #createWithTtl}, but the result may lack its stat. ClickHouse Keeper accepts this
   * without the feature flag {@code create_with_stats}.
   *
   * @param ttlMs 0 for a mode without a TTL
   */
  public Transaction createWithoutStat(
      String path, byte @Nullable [] data, CreateMode mode, List<Acl> acl, long ttlMs) {
    Request.Create create = client.createRequest(path, data, mode, acl, ttlMs);
    OpCode op = create.op() == OpCode.CREATE2 ? OpCode.CREATE : create.op();
    ops.add(new Request.Create(op, create.path(), data, acl, create.flags(), ttlMs));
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

  /** Creates a znode unless it exists. The result has no metadata. */
  public Transaction createIfAbsent(
      String path, byte @Nullable [] data, CreateMode mode, List<Acl> acl) {
    if (mode.isSequential() || mode.isTtl()) {
      throw new IllegalArgumentException("createIfAbsent doesn't support " + mode);
    }
    ops.add(
        new Request.Create(
            OpCode.CREATE_IF_NOT_EXISTS, client.onServer(path), data, acl, mode.flag(), 0));
    return this;
  }

  /**
   * Deletes a znode unless it is missing, has another version, or has children. An emulation may
   * have seen that obstacle shortly before the commit.
   */
  public Transaction tryDelete(String path, int version) {
    ops.add(new Request.TryRemove(client.onServer(path), version));
    return this;
  }

  /**
   * Deletes a subtree if it exists. Refused with NOT_EMPTY if it has more than {@code limit}
   * znodes, or about 1 MiB of paths. An emulation is also refused if the subtree grows meanwhile.
   */
  public Transaction deleteRecursive(String path, int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("limit=" + limit + ", but must be at least 1");
    }
    ops.add(new Request.RemoveRecursive(client.onServer(path), limit));
    return this;
  }

  /**
   * Adds the condition that the znode doesn't exist. An emulation creates and deletes it, which
   * needs these permissions and fires watches.
   */
  public Transaction checkAbsent(String path) {
    ops.add(new Request.CheckNotExists(client.onServer(path), ConclaveClient.ANY_VERSION));
    return this;
  }

  /**
   * Adds the condition that the znode has this metadata; a field of &minus;1 matches any value. An
   * emulation compares the fields before the transaction, and only the version within it.
   */
  public Transaction checkStat(String path, Stat expected) {
    ops.add(new Request.CheckStat(client.onServer(path), ConclaveClient.ANY_VERSION, expected));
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
