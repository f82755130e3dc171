package conclave.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls application code: listeners, callbacks, tasks. An exception or {@link Error} that it throws
 * is logged and ends that one call. It never reaches the client's thread, the session or other
 * listeners. The client and the libraries on top of it call application code only through this
 * class.
 */
public final class UserCode {
  private static final Logger LOG = LoggerFactory.getLogger(UserCode.class);

  private UserCode() {}

  /**
   * Runs a callback and logs what it throws.
   *
   * @return whether it returned normally
   */
  public static boolean run(Runnable callback) {
    return run(callback, failure -> {});
  }

  /**
   * Runs a callback, logs what it throws, and passes that to {@code owner}.
   *
   * @return whether it returned normally
   */
  public static boolean run(Runnable callback, Consumer<Throwable> owner) {
    try {
      callback.run();
      return true;
    } catch (Throwable failure) {
      LOG.error("An application callback failed", failure);
      owner.accept(failure);
      return false;
    }
  }

  /** Notifies a listener and logs what it throws. */
  public static <T> void notify(Consumer<? super T> listener, T event) {
    run(() -> listener.accept(event));
  }

  /**
   * Calls an asynchronous callback. If it throws, or returns null, the result is a failed future.
   * That is not logged: the caller reports the future's failure.
   */
  public static <T> CompletionStage<T> call(Supplier<? extends CompletionStage<T>> callback) {
    try {
      CompletionStage<T> result = callback.get();
      return result == null
          ? CompletableFuture.failedFuture(new NullPointerException("the callback returned null"))
          : result;
    } catch (Throwable failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }
}
