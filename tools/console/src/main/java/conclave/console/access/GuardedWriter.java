package conclave.console.access;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.admin.subtree.Write;
import conclave.client.ConclaveClient;
import conclave.client.Outcome;
import conclave.client.Transaction;
import conclave.client.TransactionOutcome;
import conclave.console.web.Kind;
import conclave.console.web.Problem;
import conclave.protocol.Acl;
import conclave.protocol.Paths;
import conclave.protocol.SequenceCounter;
import conclave.protocol.Stat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Changes znodes with the visitor's rights, for one request. Its methods block. */
public final class GuardedWriter {
  private final GuardedClient reader;
  private final ConclaveClient client;
  private final Backend backend;
  private int applied;

  GuardedWriter(GuardedClient reader, Backend backend) {
    this.reader = reader;
    this.client = reader.unguarded();
    this.backend = backend;
  }

  public TransactionOutcome.Result apply(Write write) {
    return commit(List.of(write)).get(0);
  }

  /** Applies all writes or none. A refusal has the index of its write. */
  public List<TransactionOutcome.Result> commit(List<Write> writes) {
    return counted(
        writes.size(),
        () -> {
          checkSize(Write.requestBytes(writes));
          checkPermissions(writes);
          Write.SetData set = Write.loneSetData(writes);
          if (set != null && !accepts(Write.OVERHEAD_BYTES + set.bytes())) {
            Stat stat = await(client.setData(set.path(), set.data(), set.version())).orThrow();
            return List.of(new TransactionOutcome.Result(set.path(), stat));
          }
          Transaction transaction = client.transaction();
          writes.forEach(write -> expand(write).addTo(transaction));
          TransactionOutcome outcome = await(transaction.commit());
          if (outcome instanceof TransactionOutcome.RolledBack refused) {
            throw Problem.of(refused.error(), refused.path()).with("index", refused.index());
          }
          return outcome.orThrow();
        });
  }

  /** Whether the servers accept a request of this size. */
  public boolean accepts(long requestBytes) {
    return requestBytes <= backend.maxRequestBytes();
  }

  public Stat setAcl(String path, List<Acl> acl, int aversion) {
    return counted(
        1,
        () -> {
          checkSize(Write.requestBytes(List.of(Write.Create.persistent(path, null, acl))));
          reader.require(path, Acl.ADMIN).join();
          reader.requireUnreserved(path, Acl.ADMIN).join();
          return await(client.setAcl(path, expand(acl, path), aversion)).orThrow();
        });
  }

  /** Returns the creations of a znode's missing ancestors, topmost first. */
  public List<Write> missingAncestors(String path, List<Acl> acl) {
    String existing = reader.nearestExisting(Paths.parent(path)).join();
    List<Write> missing = new ArrayList<>();
    long bytes = 0;
    for (String above = Paths.parent(path); !above.equals(existing); above = Paths.parent(above)) {
      missing.addFirst(Write.Create.persistent(above, null, acl));
      // All these paths together grow with the square of the depth.
      bytes += missing.getFirst().bytes();
      checkSize(bytes);
    }
    return missing;
  }

  /** Lets a failure say how many earlier writes of this request were applied. */
  private <T> T counted(int writes, Supplier<T> step) {
    try {
      T result = step.get();
      applied += writes;
      return result;
    } catch (RuntimeException e) {
      throw Problem.of(e).after(applied);
    }
  }

  /** Waits for the answer to a write. */
  private static <T> T await(CompletableFuture<T> sent) {
    try {
      return sent.join();
    } catch (CompletionException e) {
      throw Problem.ofWrite(e);
    }
  }

  private void checkPermissions(List<Write> writes) {
    Map<String, CompletableFuture<List<Acl>>> acls = new HashMap<>();
    List<CompletableFuture<?>> checks = new ArrayList<>();
    Map<String, CompletableFuture<Boolean>> reachByParent = new HashMap<>();
    for (Write write : writes) {
      var acl =
          acls.computeIfAbsent(
              write.guardedBy(), path -> client.getAcl(path).thenApply(Outcome::orThrow));
      checks.add(
          reachByParent
              .computeIfAbsent(
                  Paths.parent(write.path()), parent -> reader.requireReach(write.path()))
              .thenCompose(
                  reached -> reader.requireUnreserved(write.guardedBy(), write.permission()))
              .thenCompose(unreserved -> acl)
              .thenCompose(known -> require(write, known)));
      // A sequential znode gets another name, so its ACL says nothing about this path.
      if (write instanceof Write.Create create && !create.mode().isSequential()) {
        acls.put(create.path(), completedFuture(expand(create.acl(), create.path())));
      }
    }
    for (int i = 0; i < checks.size(); i++) {
      try {
        checks.get(i).join();
      } catch (CompletionException e) {
        throw Problem.of(e).with("index", i);
      }
    }
  }

  /** The console's own ADMIN permission must not let a visitor raise a counter. */
  private CompletableFuture<List<Acl>> require(Write write, List<Acl> acl) {
    CompletableFuture<List<Acl>> permitted =
        reader.require(write.guardedBy(), acl, write.permission());
    return write instanceof Write.Create && SequenceCounter.requestedBy(write.path()) > 0
        ? permitted.thenCompose(same -> reader.require(write.guardedBy(), acl, Acl.ADMIN))
        : permitted;
  }

  private Write expand(Write write) {
    return write instanceof Write.Create create
        ? create.with(expand(create.acl(), create.path()))
        : write;
  }

  private List<Acl> expand(List<Acl> acl, String path) {
    return backend.isAuthenticated() ? reader.identities().join().expand(acl, path) : acl;
  }

  /** A server would close the connection, which other visitors share. */
  private void checkSize(long requestBytes) {
    if (!accepts(requestBytes)) {
      throw Kind.TOO_LARGE
          .because(
              "The servers accept "
                  + backend.maxRequestBytes()
                  + " bytes in a request (jute.maxbuffer).")
          .after(applied);
    }
  }
}
