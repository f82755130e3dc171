package conclave.client;

import java.util.Arrays;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The failure of a future of the client. Each subclass is a case that a caller can handle
 * separately.
 */
public abstract sealed class ConclaveException extends RuntimeException implements Cloneable
    permits RefusedException,
        ConnectionLostException,
        DeadlineException,
        SessionEndedException,
        TooLargeException {

  ConclaveException(String message) {
    super(message, null, false, true);
  }

  /** Records no stack trace, which would show the client's thread and not the caller. */
  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }

  /** Returns a copy with the current stack. Several futures may have failed with this object. */
  ConclaveException withCallersStack() {
    try {
      ConclaveException copy = (ConclaveException) clone();
      StackTraceElement[] stack = new Throwable().getStackTrace();
      copy.setStackTrace(Arrays.copyOfRange(stack, Math.min(1, stack.length), stack.length));
      return copy;
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException(e);
    }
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
