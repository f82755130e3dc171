package conclave.client;

import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import conclave.protocol.TxnLength;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Commits ClickHouse Keeper's operations on an ensemble that lacks them. Each is replaced by the
 * plain operations that fit the tree. If a rollback shows that a replacement was wrong, the next
 * attempt has another one. The client's deadline ends the attempts.
 */
final class EmulatedTransaction {
  private static final int ANY = ConclaveClient.ANY_VERSION;

  /** Leaves room for other operations within the default {@code jute.maxbuffer}. */
  private static final int MAX_REMOVAL_BYTES = 768 << 10;

  /** The header and the version of a delete in a multi. */
  private static final int DELETE_BYTES = 13;

  private final ConclaveClient client;

  /** The same client with the paths of the operations, which include the chroot. */
  private final ConclaveClient server;

  private final List<Request> ops;
  private final List<List<Request>> replacements = new ArrayList<>();

  EmulatedTransaction(ConclaveClient client, List<Request> ops) {
    this.client = client;
    this.server = client.outsideChroot();
    this.ops = ops;
  }

  CompletableFuture<TransactionOutcome> commit() {
    List<CompletableFuture<List<Request>>> guesses =
        IntStream.range(0, ops.size()).mapToObj(this::guess).toList();
    return CompletableFuture.allOf(guesses.toArray(CompletableFuture<?>[]::new))
        .thenCompose(read -> {
          guesses.forEach(guess -> replacements.add(guess.join()));
          return attempt();
        });
  }

  private CompletableFuture<List<Request>> guess(int index) {
    Request op = ops.get(index);
    String path = pathOf(op);
    return switch (op.op()) {
      case CREATE_IF_NOT_EXISTS ->
          Steps.ifPermitted(server.exists(path))
              .thenApply(stat -> stat.isPresent() ? presence(path) : creation(op));
      case TRY_REMOVE ->
          CompletableFuture.completedFuture(
              List.of(new Request.Delete(path, ((Request.TryRemove) op).version())));
      case CHECK_NOT_EXISTS -> CompletableFuture.completedFuture(absence(path));
      case CHECK_STAT ->
          Steps.ifPermitted(server.exists(path))
              .thenApply(stat -> comparison((Request.CheckStat) op, stat));
      case REMOVE_RECURSIVE -> removal((Request.RemoveRecursive) op, ops.subList(0, index));
      default -> CompletableFuture.completedFuture(List.of(op));
    };
  }

  private static List<Request> presence(String path) {
    return List.of(new Request.Check(path, ANY));
  }

  private static List<Request> absence(String path) {
    return List.of(
        new Request.Create(OpCode.CREATE, path, null, Acl.OPEN, 0, 0),
        new Request.Delete(path, ANY));
  }

  private static List<Request> creation(Request op) {
    Request.Create create = (Request.Create) op;
    return List.of(
        new Request.Create(
            OpCode.CREATE, create.path(), create.data(), create.acl(), create.flags(), 0));
  }

  /**
   * After a mismatch the check has a version that fails, so the server reports errors in their
   * order.
   */
  private static List<Request> comparison(Request.CheckStat check, Optional<Stat> stat) {
    return List.of(
        new Request.Check(
            check.path(),
            stat.filter(check::accepts).map(Stat::version).orElse(Integer.MIN_VALUE)));
  }

  private CompletableFuture<List<Request>> removal(
      Request.RemoveRecursive op, List<Request> earlier) {
    String top = op.path();
    return server
        .listings()
        .descendants(top, Math.min(op.limit(), MAX_REMOVAL_BYTES / DELETE_BYTES))
        .thenApply(listed -> {
          TreeSet<String> paths = new TreeSet<>(listed.value().orElse(List.of()));
          earlier.stream()
              .filter(other -> other.op().createsZnode() && pathOf(other).startsWith(top + "/"))
              .forEach(other -> paths.add(pathOf(other)));
          if (paths.size() >= op.limit()
              || paths.stream().mapToLong(path -> DELETE_BYTES + TxnLength.of(path)).sum()
                  > MAX_REMOVAL_BYTES) {
            // The server refuses the remaining delete with NOT_EMPTY.
            paths.clear();
          }
          paths.add(top);
          return paths.descendingSet().stream()
              .<Request>map(path -> new Request.Delete(path, ANY))
              .toList();
        });
  }

  private CompletableFuture<TransactionOutcome> attempt() {
    return client
        .commit(replacements.stream().flatMap(List::stream).toList())
        .thenCompose(outcome ->
            outcome instanceof TransactionOutcome.RolledBack refused
                ? retryOrReport(refused)
                : CompletableFuture.completedFuture(committed(outcome.orThrow())));
  }

  private CompletableFuture<TransactionOutcome> retryOrReport(
      TransactionOutcome.RolledBack refused) {
    int index = 0;
    int part = refused.index();
    while (part >= replacements.get(index).size()) {
      part -= replacements.get(index++).size();
    }
    Request op = ops.get(index);
    List<Request> next = corrected(op, replacements.get(index), part, refused.error());
    if (next == null) {
      return CompletableFuture.completedFuture(
          new TransactionOutcome.RolledBack(
              index, op.op(), client.toClient(pathOf(op)), refused.error()));
    }
    replacements.set(index, next);
    return attempt();
  }

  /** Another replacement, or null if the operation itself has this error. */
  private static @Nullable List<Request> corrected(
      Request op, List<Request> tried, int part, ErrorCode error) {
    Request failed = tried.get(part);
    boolean isMissing = error == ErrorCode.NO_NODE;
    return switch (op.op()) {
      case CREATE_IF_NOT_EXISTS ->
          error == ErrorCode.NODE_EXISTS
              ? presence(pathOf(op))
              : isMissing && failed instanceof Request.Check ? creation(op) : null;
      case TRY_REMOVE ->
          isMissing || error == ErrorCode.BAD_VERSION || error == ErrorCode.NOT_EMPTY
              ? List.of()
              : null;
      case REMOVE_RECURSIVE ->
          isMissing ? tried.stream().filter(delete -> !delete.equals(failed)).toList() : null;
      case CHECK_NOT_EXISTS ->
          switch (error) {
            case NO_NODE -> absence(Paths.parent(pathOf(failed)));
            case NO_CHILDREN_FOR_EPHEMERALS -> presence(Paths.parent(pathOf(failed)));
            case NODE_EXISTS -> pathOf(failed).equals(pathOf(op)) ? null : absence(pathOf(op));
            default -> null;
          };
      default -> null;
    };
  }

  private TransactionOutcome committed(List<TransactionOutcome.Result> ofParts) {
    List<TransactionOutcome.Result> results = new ArrayList<>();
    int part = 0;
    for (int i = 0; i < ops.size(); i++) {
      Request op = ops.get(i);
      results.add(
          op.usesExtension()
              ? new TransactionOutcome.Result(client.toClient(pathOf(op)), null)
              : ofParts.get(part));
      part += replacements.get(i).size();
    }
    return new TransactionOutcome.Committed(results);
  }

  private static String pathOf(Request op) {
    return ((Request.OfPath) op).path();
  }
}
