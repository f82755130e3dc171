package conclave.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A subscriber to a {@link Watch}: a persistent watch, and one read at a time after its events. Any
 * number of events during a read cause one more read. Confined to the client's thread.
 */
final class WatchSubscription<T> implements Flow.Subscription, WatchListener {
  private final ConclaveClient client;
  private final String path;
  private final WatchMode mode;
  private final Function<String, CompletableFuture<T>> read;
  private final Function<T, Object> version;
  private final Flow.Subscriber<? super T> subscriber;

  private @Nullable Registration registration;
  private @Nullable Registration clientEnd;
  private @Nullable T newest;
  private @Nullable Object reportedVersion;
  private boolean unreported;
  private boolean reading;
  private boolean stale;

  /** Whether a failed read waits to be repeated. */
  private boolean pausing;

  private boolean over;
  private long wanted;

  /** Failures in a row. */
  private int failures;

  WatchSubscription(
      ConclaveClient client,
      String path,
      WatchMode mode,
      Function<String, CompletableFuture<T>> read,
      Function<T, Object> version,
      Flow.Subscriber<? super T> subscriber) {
    this.client = client;
    this.path = path;
    this.mode = mode;
    this.read = read;
    this.version = version;
    this.subscriber = subscriber;
  }

  void start() {
    client
        .executor()
        .execute(() -> {
          UserCode.run(() -> subscriber.onSubscribe(this));
          clientEnd = client.onEnd(this::endWith);
          setWatch();
        });
  }

  private void setWatch() {
    if (over) {
      return;
    }
    client
        .addWatch(path, mode, this)
        .whenComplete((set, failure) -> client.executor().execute(() -> watchSet(set, failure)));
  }

  private void watchSet(@Nullable Registration set, @Nullable Throwable failure) {
    if (set == null) {
      failedOrAgain(failure, this::setWatch);
    } else if (over) {
      set.close();
    } else {
      registration = set;
      refresh();
    }
  }

  @Override
  public void changed(WatchEvent event) {
    refresh();
  }

  /**
   * A failed read may have caused the loss of the connection, so it isn't repeated before its pause
   * ends.
   */
  @Override
  public void mayHaveMissed() {
    if (!pausing) {
      refresh();
    }
  }

  private void refresh() {
    if (over) {
      return;
    }
    if (reading) {
      stale = true;
      return;
    }
    reading = true;
    stale = false;
    read.apply(path)
        .whenComplete((value, failure) -> client.executor().execute(() -> wasRead(value, failure)));
  }

  private void wasRead(@Nullable T value, @Nullable Throwable failure) {
    reading = false;
    if (value == null) {
      pausing = true;
      failedOrAgain(
          failure,
          () -> {
            pausing = false;
            refresh();
          });
      return;
    }
    failures = 0;
    Object its = version.apply(value);
    if (!its.equals(reportedVersion)) {
      newest = value;
      unreported = true;
      report();
    } else {
      // The value has changed back to the last reported one.
      unreported = false;
    }
    if (stale) {
      refresh();
    }
  }

  private void report() {
    T value = newest;
    if (!unreported || wanted == 0 || over || value == null) {
      return;
    }
    if (wanted != Long.MAX_VALUE) {
      wanted--;
    }
    unreported = false;
    reportedVersion = version.apply(value);
    UserCode.run(() -> subscriber.onNext(value));
  }

  /** Repeats a step that may succeed later. Any other failure ends the stream. */
  private void failedOrAgain(@Nullable Throwable failure, Runnable again) {
    Throwable cause = ConclaveException.causeOf(failure);
    if (over) {
      return;
    }
    if (Backoff.helps(cause)) {
      Backoff.pause(client, ++failures).thenRunAsync(again, client.executor());
    } else {
      endWith(cause);
    }
  }

  private void endWith(Throwable cause) {
    if (over) {
      return;
    }
    end();
    if (cause instanceof SessionEndedException ended && ended.state() == SessionState.CLOSED) {
      UserCode.run(subscriber::onComplete);
    } else {
      UserCode.run(() -> subscriber.onError(cause));
    }
  }

  @Override
  public void request(long count) {
    client
        .executor()
        .execute(() -> {
          if (count <= 0) {
            endWith(new IllegalArgumentException("count=" + count + ", but must be at least 1"));
          } else {
            wanted = wanted + count < 0 ? Long.MAX_VALUE : wanted + count;
            report();
          }
        });
  }

  @Override
  public void cancel() {
    client.executor().execute(this::end);
  }

  private void end() {
    over = true;
    Registration current = registration;
    if (current != null) {
      current.close();
    }
    registration = null;
    Registration ofClient = clientEnd;
    if (ofClient != null) {
      ofClient.close();
    }
  }
}
