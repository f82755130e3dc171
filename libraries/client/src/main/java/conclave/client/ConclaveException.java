package conclave.client;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The failure of a future of the client. Each subclass is a case that a caller can handle
 * separately.
 */
public abstract sealed class ConclaveException extends RuntimeException
    permits RefusedException,
        ConnectionLostException,
        DeadlineException,
        SessionEndedException,
        TooLargeException {

  ConclaveException(String message) {
    // Without a stack trace, which would show the event loop and not the caller.
    super(message, null, false, false);
  }

  /**
   * The cause of a failed future, without the wrapping that a chain of futures adds. Use it for the
   * second argument of {@code handle} and {@code whenComplete} if there is no result.
   */
  public static Throwable causeOf(@Nullable Throwable failure) {
    if (failure instanceof CompletionException wrapped && wrapped.getCause() != null) {
      return wrapped.getCause();
    }
    return failure == null ? new IllegalStateException("neither result nor failure") : failure;
  }
}
