package conclave.admin.subtree;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.admin.connection.Target;
import conclave.admin.memory.Memory;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.ConnectString;
import conclave.client.ConnectionLostException;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.client.RefusedException;
import conclave.client.TooLargeException;
import conclave.client.Transaction;
import conclave.client.TransactionOutcome;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.KeeperFlag;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A session with the rights that the servers give it. */
public final class DirectSession implements TreeSession {
  /** Receives the progress of long work. */
  public interface Meter {
    Meter NONE = (done, all, unit) -> {};

    void show(long done, long all, String unit);
  }

  /** The header, a length, a slash and the flag for a watch. */
  private static final int EXISTS_BYTES = 14;

  private final ConclaveClient client;
  private final String chroot;
  private final Target target;
  private final Meter meter;
  private @Nullable Boolean isKeeper;
  private @Nullable List<Acl> topAcl;
  private long acceptedBytes = Batch.LEAST_BYTES;
  private long refusedBytes = Long.MAX_VALUE;

  private DirectSession(Target target, ConclaveClient client, Meter meter) {
    this.client = client;
    this.chroot = ConnectString.parse(target.servers()).chroot();
    this.target = target;
    this.meter = meter;
  }

  /**
   * @param client a session with the target
   */
  public static DirectSession of(Target target, ConclaveClient client, Meter meter) {
    return new DirectSession(target, client, meter);
  }

  @Override
  public ConclaveClient client() {
    return client;
  }

  @Override
  public String chroot() {
    return chroot;
  }

  @Override
  public Memory memory() {
    return Memory.UNLIMITED;
  }

  @Override
  public CompletableFuture<?> requireRead(String path) {
    return completedFuture(path);
  }

  @Override
  public CompletableFuture<Node> node(String path) {
    return client.getData(path).thenApply(Outcome::orThrow);
  }

  /** Keeper reports an open znode with an empty ACL, which ZooKeeper would refuse. */
  @Override
  public CompletableFuture<List<Acl>> acl(String path) {
    return client.getAcl(path).thenApply(acl -> acl.orThrow().isEmpty() ? Acl.OPEN : acl.orThrow());
  }

  @Override
  public CompletableFuture<List<TransactionOutcome.Result>> commit(List<Write> writes) {
    Write.SetData set = Write.loneSetData(writes);
    if (set != null) {
      return client
          .setData(set.path(), set.data(), set.version())
          .thenApply(stat -> List.of(new TransactionOutcome.Result(set.path(), stat.orThrow())));
    }
    Transaction transaction = client.transaction();
    for (Write write : writes) {
      if (write instanceof Write.Create create) {
        transaction.createWithoutStat(
            create.path(), create.data(), create.mode(), create.acl(), create.ttlMs());
      } else {
        write.addTo(transaction);
      }
    }
    return transaction.commit().thenApply(TransactionOutcome::orThrow);
  }

  @Override
  public CompletableFuture<Stat> setAcl(String path, List<Acl> acl, int aversion) {
    return client.setAcl(path, acl, aversion).thenApply(Outcome::orThrow);
  }

  /**
   * Servers don't tell their {@code jute.maxbuffer}, and close the connection beyond it. So this
   * tries a read of that size, whose loss leaves no doubt about the tree.
   */
  @Override
  public boolean accepts(long requestBytes) {
    if (requestBytes > acceptedBytes && requestBytes < refusedBytes) {
      int nameBytes = (int) requestBytes - EXISTS_BYTES - chroot.getBytes(UTF_8).length;
      try {
        Futures.await(find("/" + "x".repeat(Math.max(1, nameBytes))));
        acceptedBytes = requestBytes;
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof ConnectionLostException
            || e.getCause() instanceof TooLargeException)) {
          throw e;
        }
        // Fails if the cause was an outage.
        Futures.await(find(Paths.ROOT));
        refusedBytes = requestBytes;
      }
    }
    return requestBytes <= acceptedBytes;
  }

  @Override
  public TreeSession loggedIn(String user, String password) {
    ConclaveClient other = Futures.await(target.connect());
    try {
      Futures.await(other.addAuth("digest", (user + ":" + password).getBytes(UTF_8)));
      return new DirectSession(target, other, meter);
    } catch (RuntimeException e) {
      other.closeAsync();
      throw e;
    }
  }

  @Override
  public List<Acl> topAcl() {
    if (topAcl == null) {
      topAcl = TopZnodes.defaultAcl(target, client);
    }
    return topAcl;
  }

  @Override
  public void logOut() {
    client.close();
  }

  @Override
  public @Nullable ErrorCode refusal(Throwable failure) {
    return ConclaveException.causeOf(failure) instanceof RefusedException refused
        ? refused.error()
        : null;
  }

  @Override
  public boolean isKeeper() {
    if (isKeeper == null) {
      isKeeper = chroot.isEmpty() && Futures.await(find(KeeperFlag.VERSION_PATH)).isPresent();
    }
    return isKeeper;
  }

  @Override
  public void progress(long done, long all, String unit) {
    meter.show(done, all, unit);
  }
}
