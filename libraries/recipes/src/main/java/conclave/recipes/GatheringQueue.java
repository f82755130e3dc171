package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.Backoff;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Node;
import conclave.client.Refusal;
import conclave.client.Transaction;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A queue that starts when the required number of members has joined. All members then receive the
 * same list in the same order.
 *
 * <p><b>Guarantee.</b> A queue starts at most once, with exactly the first members that were
 * present at that moment. A member that loses its session before the start joins again, at the end.
 * A member that loses its session after the start still receives the start. So a future of {@link
 * #join} completes with the start, or fails because the client is closed; a start may still count
 * that member until its session has expired. A member that comes after the start has the
 * {@linkplain Start#position position} &minus;1.
 *
 * <p><b>Layout.</b> Same as the recipe in ZooKeeper's documentation: an ephemeral znode {@code
 * member-UUID} for each member, and {@code start}, whose data is the names of the members, one a
 * line. {@code start} is created in one transaction that checks those members. Their data is copied
 * below {@code start}. Thread-safe. Futures complete on the client's thread.
 */
public final class GatheringQueue {
  private static final String MEMBER = "member-";

  private final ConclaveClient client;
  private final String path;
  private final String startPath;
  private final int size;

  /**
   * Creates a queue that starts once.
   *
   * @param size the number of members that it needs
   */
  public GatheringQueue(ConclaveClient client, String path, int size) {
    if (size < 1) {
      throw new IllegalArgumentException("size=" + size + ", but must be at least 1");
    }
    this.client = client;
    this.path = path;
    this.startPath = Paths.child(path, "start");
    this.size = size;
  }

  /**
   * The start of the queue.
   *
   * @param members the data of each member, in their order
   * @param position the caller's place among the members, from 0; &minus;1 when it came too late
   */
  public record Start(List<byte[]> members, int position) {
    public Start {
      members = List.copyOf(members);
    }
  }

  /** Joins and waits for the start. Cancelling the future withdraws this member. */
  public CompletableFuture<Start> join(byte[] data) {
    String member = Paths.child(path, MEMBER + client.runtime().newUuid());
    return AttemptLoop.start(client, () -> new Joining(member, data).look(), start -> start).call();
  }

  private final class Joining implements Attempt<Start> {
    private final ConclaveClient session = RecipeCalls.inOneSession(client);
    private final String member;
    private final byte[] data;
    private final CompletableFuture<Start> started = new CompletableFuture<>();
    private final Watching watching = new Watching(this::failed);
    private boolean entered;
    private boolean left;

    Joining(String member, byte[] data) {
      this.member = member;
      this.data = data;
    }

    /**
     * Looks for the start, which may count this member's lost session, and enters if there is none.
     */
    Joining look() {
      watching.read(
          session,
          () -> session.existsAndWatch(startPath),
          found -> {
            watching.await(found, event -> look());
            if (found.value().isPresent()) {
              watching.read(session, this::readStart, this::end);
            } else if (!entered) {
              entered = true;
              enter();
            }
          });
      return this;
    }

    private void enter() {
      watching.read(
          session,
          () -> Claim.make(session, member, data),
          token -> {
            if (left) {
              leave();
            } else if (token.isPresent()) {
              count(0);
            } else {
              // The znode belongs to the previous session, which hasn't expired yet.
              watching.read(
                  session,
                  () -> session.deleteSurely(member).thenApply(gone -> true),
                  gone -> enter());
            }
          });
    }

    /**
     * Starts the queue if it is complete. The last member sees all others, so each member counts
     * once.
     */
    private void count(int failures) {
      watching.read(
          session,
          () ->
              RetriedReads.names(session, path)
                  .thenApply(names -> names.stream().filter(n -> n.startsWith(MEMBER)).toList())
                  .thenCompose(names ->
                      RetriedReads.nodes(session, path, names.size() < size ? List.of() : names)),
          found -> {
            if (found.size() >= size) {
              start(found, failures);
            }
          });
    }

    private void start(Map<String, Node> members, int failures) {
      List<String> names =
          members.entrySet().stream()
              .sorted(Comparator.comparing(entry -> entry.getValue().stat().czxid()))
              .limit(size)
              .map(Map.Entry::getKey)
              .toList();
      watching.read(
          session,
          () -> {
            Transaction transaction = session.transaction();
            names.forEach(
                name -> transaction.check(Paths.child(path, name), ConclaveClient.ANY_VERSION));
            transaction.create(
                startPath, String.join("\n", names).getBytes(UTF_8), CreateMode.PERSISTENT);
            members.forEach((name, node) -> {
              if (names.contains(name)) {
                transaction.create(
                    Paths.child(startPath, name), node.data(), CreateMode.PERSISTENT);
              }
            });
            return transaction.commit();
          },
          outcome -> {
            if (outcome.was(Refusal.NO_NODE)) {
              // A member has left.
              Backoff.pause(client, failures + 1).thenRun(() -> count(failures + 1));
            }
          });
    }

    private CompletableFuture<Start> readStart() {
      return RetriedReads.node(session, startPath)
          .thenApply(found -> found.map(RetriedReads::text).map(text -> text.split("\n")))
          .thenApply(names -> List.of(names.orElse(new String[0])))
          .thenCompose(names ->
              RetriedReads.nodes(session, startPath, names)
                  .thenApply(members ->
                      new Start(
                          members.values().stream().map(RetriedReads::data).toList(),
                          names.indexOf(Paths.name(member)))));
    }

    private void end(Start start) {
      watching.close();
      if (start.position() < 0) {
        leave();
      }
      started.complete(start);
    }

    private void failed(@Nullable Throwable failure) {
      watching.close();
      started.completeExceptionally(ConclaveException.causeOf(failure));
    }

    @Override
    public CompletableFuture<Start> granted() {
      return started;
    }

    @Override
    public CompletableFuture<Void> leave() {
      left = true;
      watching.close();
      CompletableFuture<Void> gone = new CompletableFuture<>();
      if (entered) {
        RecipeCalls.remove(session, member, gone);
      } else {
        gone.complete(null);
      }
      return gone;
    }
  }
}
