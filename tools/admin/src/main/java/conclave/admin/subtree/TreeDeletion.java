package conclave.admin.subtree;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.admin.memory.Memory;
import conclave.client.ChildPage;
import conclave.client.ConclaveClient;
import conclave.client.Outcome;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Deletes a subtree, children before parents. It needs no order among siblings, so it takes each
 * page as it comes, and requests nothing for leaves. Its memory grows only with the depth.
 */
public final class TreeDeletion {
  /** The default number of znodes in a transaction. */
  public static final int BATCH = 1000;

  /** The same number of in-flight transactions as in zkCli. */
  private static final int BATCHES_IN_FLIGHT = 10;

  private static final int ASK_AHEAD = 32;
  private static final int STAT_BYTES = 128;

  /** Receives what stands in the way. */
  public interface Obstacles {
    /** The session may not list the znode. Its deletion is tried, since it may be a leaf. */
    void unreadable(String path);

    /** A transaction was refused, so the subtree stays in part. */
    void refused(RuntimeException refusal);
  }

  private record Sent(List<Write> writes, CompletableFuture<?> reply) {}

  private record Asked(String path, CompletableFuture<ChildPage> firstPage) {}

  /** One page of a parent. {@code asked} has those of its children that may be parents, too. */
  private record Level(String path, ChildPage page, Iterator<String> names, Deque<Asked> asked) {
    Level(String path, ChildPage page) {
      this(path, page, page.names().iterator(), new ArrayDeque<>());
    }

    long bytes() {
      return page.names().stream().mapToLong(name -> Memory.bytesOf(name) + STAT_BYTES).sum();
    }
  }

  private final TreeSession session;
  private final int batchSize;
  private final Obstacles obstacles;
  private final Batch batch;
  private final Deque<Sent> inFlight = new ArrayDeque<>();
  private long sent;
  private long found = 1;
  private boolean hasRepeated;
  private boolean hasFailed;

  public TreeDeletion(TreeSession session, int batchSize, Obstacles obstacles) {
    this.session = session;
    this.batchSize = batchSize;
    this.obstacles = obstacles;
    this.batch = new Batch(session);
  }

  /** Whether the servers refuse to delete this znode for every client. */
  public static boolean isPermanent(String chroot, String path) {
    return List.of(Paths.ROOT, Paths.ZOOKEEPER, Paths.QUOTA, Paths.CONFIG).contains(chroot + path);
  }

  /** Deletes a subtree while it lists it, and returns whether all of it was deleted. */
  public boolean run(String top) {
    list(top, this::delete);
    return finish();
  }

  /** Passes the paths of a subtree to the action, children first. */
  public void list(String top, Consumer<String> action) {
    list(top, CompletableFuture::completedFuture, action);
  }

  /**
   * Like {@link #list(String, Consumer)}.
   *
   * @param check is called for each parent; its refusal makes that znode unreadable
   */
  public void list(
      String top, Function<String, CompletableFuture<?>> check, Consumer<String> action) {
    Deque<Level> levels = new ArrayDeque<>();
    try (Share share = new Share(session.memory())) {
      Consumer<Level> enter =
          level -> {
            share.add(level.bytes());
            levels.push(level);
          };
      Futures.await(session.requireRead(top));
      enter.accept(first(top, Futures.await(ask(top, check))));
      while (!levels.isEmpty()) {
        Level level = levels.element();
        passLeaves(level, check, action);
        Asked child = level.asked.poll();
        if (child != null) {
          descend(child, enter, action);
          continue;
        }
        share.remove(levels.pop().bytes());
        ChildPage next = TreeWalk.pageAfter(level.page);
        if (next == null) {
          action.accept(level.path);
        } else {
          enter.accept(new Level(level.path, next));
        }
      }
    }
  }

  private CompletableFuture<ChildPage> ask(
      String path, Function<String, CompletableFuture<?>> check) {
    return session
        .client()
        .getChildrenPage(path, "", TreeWalk.PAGE, true)
        .thenApply(Outcome::orThrow)
        .thenCompose(page ->
            page.names().isEmpty()
                ? completedFuture(page)
                : session.requireRead(path).thenCombine(check.apply(path), (read, more) -> page));
  }

  private Level first(String path, ChildPage page) {
    found += page.stat().numChildren();
    return new Level(path, page);
  }

  private void passLeaves(
      Level level, Function<String, CompletableFuture<?>> check, Consumer<String> action) {
    while (level.names.hasNext() && level.asked.size() < ASK_AHEAD) {
      String name = level.names.next();
      String path = Paths.child(level.path, name);
      Stat stat = level.page.stats().get(name);
      if (stat != null && stat.numChildren() == 0) {
        action.accept(path);
      } else {
        level.asked.add(new Asked(path, ask(path, check)));
      }
    }
  }

  private void descend(Asked child, Consumer<Level> enter, Consumer<String> action) {
    ChildPage page;
    try {
      page = Futures.await(child.firstPage);
    } catch (CompletionException e) {
      if (session.refusal(e) == ErrorCode.NO_AUTH) {
        obstacles.unreadable(child.path);
        action.accept(child.path);
      } else if (session.refusal(e) != ErrorCode.NO_NODE) {
        throw e;
      }
      return;
    }
    enter.accept(first(child.path, page));
  }

  /** Deletes a znode of a {@link #list}, at the latest in {@link #finish}. */
  public void delete(String path) {
    Write write = new Write.Delete(path, ConclaveClient.ANY_VERSION);
    if (batch.size() == batchSize || !batch.hasRoomFor(write)) {
      send();
    }
    batch.add(write);
  }

  /** Returns whether every znode was deleted. */
  public boolean finish() {
    send();
    while (!inFlight.isEmpty()) {
      await(inFlight.remove());
    }
    return !hasFailed;
  }

  /** The number of znodes whose deletion was requested. */
  public long znodes() {
    return sent;
  }

  private void send() {
    List<Write> writes = batch.take();
    inFlight.add(new Sent(writes, session.commit(writes)));
    sent += writes.size();
    if (inFlight.size() >= BATCHES_IN_FLIGHT || inFlight.element().reply.isDone()) {
      await(inFlight.remove());
    }
    session.progress(sent, found, "znodes");
  }

  private void await(Sent transaction) {
    try {
      Futures.await(transaction.reply);
    } catch (CompletionException e) {
      ErrorCode error = session.refusal(e);
      // A znode that another client has deleted rolls back its batch, and then those with parents.
      if (error == ErrorCode.NO_NODE || hasRepeated && error == ErrorCode.NOT_EMPTY) {
        hasRepeated = true;
        repeatSingly(transaction.writes);
      } else {
        fail(e);
      }
    }
  }

  private void repeatSingly(List<Write> writes) {
    for (var reply : writes.stream().map(write -> session.commit(List.of(write))).toList()) {
      try {
        Futures.await(session.unless(reply, ErrorCode.NO_NODE));
      } catch (CompletionException e) {
        fail(e);
      }
    }
  }

  private void fail(CompletionException failure) {
    if (session.refusal(failure) == null) {
      throw failure;
    }
    hasFailed = true;
    obstacles.refused(failure);
  }
}
