package conclave.cli.common;

import conclave.client.ConclaveException;
import conclave.client.RefusedException;
import conclave.protocol.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Converts permission errors, so that commands can skip unreadable znodes. */
public final class Permission {
  private Permission() {}

  /** Converts a refusal by the ACL to null. Other failures are passed on. */
  public static <T> CompletableFuture<@Nullable T> orNull(CompletableFuture<T> answer) {
    return answer.handle(
        (result, failure) -> {
          if (failure == null) {
            return result;
          }
          Throwable cause = ConclaveException.causeOf(failure);
          if (cause instanceof RefusedException refused && refused.error() == ErrorCode.NO_AUTH) {
            return null;
          }
          throw new CompletionException(cause);
        });
  }
}
