package conclave.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Follows a state of the tree: reports the current value and every later one at least once. A slow
 * subscriber skips values, but never the newest. Each subscription has its own watch, which
 * continues across lost connections and sessions.
 *
 * <p>Subscribers are called on the client's thread. A subscriber that {@linkplain
 * Flow.Subscription#request requests} one value at a time isn't called before it is ready. The
 * stream ends with {@code onComplete} when the client is closed, and with {@code onError} when the
 * server refuses a read.
 */
public final class Watch<T> implements Flow.Publisher<T> {
  private final ConclaveClient client;
  private final String path;
  private final WatchMode mode;
  private final Function<String, CompletableFuture<T>> read;
  private final Function<T, Object> version;

  /**
   * @param version the identity of a value: the same version isn't reported twice in a row
   */
  Watch(
      ConclaveClient client,
      String path,
      WatchMode mode,
      Function<String, CompletableFuture<T>> read,
      Function<T, Object> version) {
    client.onServer(path);
    this.client = client;
    this.path = path;
    this.mode = mode;
    this.read = read;
    this.version = version;
  }

  @Override
  public void subscribe(Flow.Subscriber<? super T> subscriber) {
    new WatchSubscription<>(client, path, mode, read, version, subscriber).start();
  }

  /** Reports every value to {@code each}, on the client's thread, until it is closed. */
  public Registration forEach(Consumer<? super T> each) {
    return forEach(each, failure -> {});
  }

  /**
   * Reports values as {@link #forEach(Consumer)} does; {@code failed} receives the reason if the
   * stream ends without being closed.
   */
  public Registration forEach(Consumer<? super T> each, Consumer<Throwable> failed) {
    return forEach(each, failed, () -> {});
  }

  /**
   * Hands every value to {@code each}, as {@link #forEach} does.
   *
   * @return completes when the watch is registered and {@code each} has received the first value;
   *     fails after the request timeout
   */
  public CompletableFuture<Registration> start(Consumer<? super T> each) {
    CompletableFuture<Void> first = client.newFuture();
    Registration following =
        forEach(
            value -> {
              try {
                each.accept(value);
              } finally {
                first.complete(null);
              }
            },
            first::completeExceptionally,
            () -> first.completeExceptionally(new SessionEndedException(SessionState.CLOSED)));
    limit(first);
    CompletableFuture<Registration> started = first.thenApply(done -> following);
    started.whenComplete((done, failure) -> {
      if (failure != null) {
        following.close();
      }
    });
    return started;
  }

  private void limit(CompletableFuture<Void> first) {
    try {
      Registration timer =
          client.schedule(
              () ->
                  first.completeExceptionally(
                      new DeadlineException(
                          "the watch of " + path + " was not registered in time")),
              client.requestTimeout());
      first.whenComplete((done, failure) -> timer.close());
    } catch (RejectedExecutionException e) {
      // The client has ended, which ends the stream, too.
      return;
    }
  }

  private Registration forEach(
      Consumer<? super T> each, Consumer<Throwable> failed, Runnable closed) {
    WatchSubscription<T> subscription =
        new WatchSubscription<>(
            client,
            path,
            mode,
            read,
            version,
            new Flow.Subscriber<T>() {
              @Override
              public void onSubscribe(Flow.Subscription mine) {
                mine.request(Long.MAX_VALUE);
              }

              @Override
              public void onNext(T value) {
                each.accept(value);
              }

              @Override
              public void onError(Throwable failure) {
                failed.accept(failure);
              }

              @Override
              public void onComplete() {
                closed.run();
              }
            });
    subscription.start();
    return subscription::cancel;
  }
}
