package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Unique numbers, for rows, files or orders.
 *
 * <p><b>Guarantee.</b> No number is returned twice, by any object on any machine, even if
 * connections, sessions or processes are lost. Numbers are reserved in blocks that belong to no
 * session. The numbers of one object grow. When a process ends, the rest of its block is never
 * used, so there are gaps. While a block lasts, {@link #next} needs no connection.
 *
 * <p><b>Layout.</b> The znode is a {@link Counter} with the first number that is not reserved. It
 * must never be deleted or reset. An object detects a reset only if its own numbers would repeat.
 * Thread-safe. Futures complete on the caller's or the client's thread.
 */
public final class UniqueIds {
  private final ConclaveClient client;
  private final Counter reserved;
  private final String path;
  private final int blockSize;
  private final Deque<CompletableFuture<Long>> waiting = new ArrayDeque<>();

  private long next;
  private long end;

  private long spareNext;

  private long spareEnd;
  private boolean fetching;

  /** The reason why no more numbers can be returned safely, or null. */
  private @Nullable Throwable broken;

  /**
   * Unique numbers from 0.
   *
   * @param blockSize how many are reserved at a time: a larger block needs fewer requests and
   *     leaves longer gaps
   */
  public UniqueIds(ConclaveClient client, String path, int blockSize) {
    if (blockSize < 1) {
      throw new IllegalArgumentException("blockSize=" + blockSize + ", but must be at least 1");
    }
    this.client = client;
    this.reserved = new Counter(client, path);
    this.path = path;
    this.blockSize = blockSize;
  }

  /** The next number. */
  public CompletableFuture<Long> next() {
    CompletableFuture<Long> future = client.newFuture();
    Long ready = null;
    boolean fetch;
    synchronized (this) {
      if (broken != null) {
        return CompletableFuture.failedFuture(broken);
      }
      if (waiting.isEmpty() && hasNumber()) {
        ready = next++;
      } else {
        waiting.add(future);
      }
      fetch = startFetching();
    }
    if (ready != null) {
      future.complete(ready);
    }
    if (fetch) {
      fetch();
    }
    return future;
  }

  /** {@link #next} as a blocking method. */
  public long nextBlocking() throws InterruptedException {
    return client.blocking().awaitInterruptibly(() -> next());
  }

  /** Deletes this object's journal from the server. */
  public CompletableFuture<Void> close() {
    return reserved.close();
  }

  private boolean hasNumber() {
    if (next == end && spareEnd != 0) {
      next = spareNext;
      end = spareEnd;
      spareNext = 0;
      spareEnd = 0;
    }
    return next < end;
  }

  /** Reserves the next block when half of the current one is used. */
  private boolean startFetching() {
    boolean low = spareEnd == 0 && end - next <= blockSize / 2;
    if (fetching || !low) {
      return false;
    }
    fetching = true;
    return true;
  }

  private void fetch() {
    reserved.add(blockSize).whenComplete(this::fetched);
  }

  private void fetched(@Nullable Long newEnd, @Nullable Throwable failure) {
    Deque<CompletableFuture<Long>> served = new ArrayDeque<>();
    Deque<Long> numbers = new ArrayDeque<>();
    Throwable cause = null;
    boolean fetchMore;
    synchronized (this) {
      fetching = false;
      if (newEnd == null) {
        cause = ConclaveException.causeOf(failure);
      } else if (newEnd - blockSize < Math.max(end, spareEnd)) {
        cause = new IllegalStateException(path + " was reset, so numbers would repeat");
        broken = cause;
      } else {
        spareNext = newEnd - blockSize;
        spareEnd = newEnd;
      }
      while (!waiting.isEmpty() && (cause != null || hasNumber())) {
        served.add(waiting.remove());
        if (cause == null) {
          numbers.add(next++);
        }
      }
      fetchMore = cause == null && startFetching();
    }
    for (CompletableFuture<Long> future : served) {
      if (cause == null) {
        future.complete(numbers.remove());
      } else {
        future.completeExceptionally(cause);
      }
    }
    if (fetchMore) {
      fetch();
    }
  }
}
