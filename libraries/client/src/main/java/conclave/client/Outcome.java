package conclave.client;

import conclave.protocol.OpCode;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a request: done, or refused because of the state of the tree, for one of the
 * reasons that a caller expects. Every other failure is an exception of the future.
 *
 * <pre>{@code
 * client.create("/leader", me, CreateMode.EPHEMERAL).thenAccept(outcome -> {
 *   if (outcome instanceof Outcome.Done<Created> done) {
 *     lead(done.result().stat().czxid());
 *   } else if (outcome.was(Refusal.NODE_EXISTS)) {
 *     follow();
 *   }
 * });
 * }</pre>
 */
public sealed interface Outcome<T> {

  /** The server has carried out the request. */
  record Done<T>(T result) implements Outcome<T> {}

  /**
   * The server has refused the request, and nothing has changed.
   *
   * @param path the requested znode
   */
  record Refused<T>(Refusal refusal, OpCode op, String path) implements Outcome<T> {}

  default boolean isDone() {
    return this instanceof Done;
  }

  /** Whether the request was refused for this reason. */
  default boolean was(Refusal refusal) {
    return refusal() == refusal;
  }

  /** The reason for a refusal; null when the request was done. */
  default @Nullable Refusal refusal() {
    return this instanceof Refused<T> refused ? refused.refusal() : null;
  }

  /** The result; empty when refused. */
  default Optional<T> value() {
    return this instanceof Done<T> done ? Optional.ofNullable(done.result()) : Optional.empty();
  }

  /** The result; a refusal is thrown as a RefusedException. */
  default T orThrow() {
    if (this instanceof Done<T> done) {
      return done.result();
    }
    Refused<T> refused = (Refused<T>) this;
    throw new RefusedException(refused.op(), refused.path(), refused.refusal().code())
        .withCallersStack();
  }

  /**
   * The result; null for this refusal, and a RefusedException for any other. For requests whose
   * purpose is then met, such as the deletion of a znode that doesn't exist.
   */
  default @Nullable T orNullIf(Refusal expected) {
    return was(expected) ? null : orThrow();
  }

  /** The same outcome with another result. */
  default <R> Outcome<R> map(Function<? super T, ? extends R> function) {
    if (this instanceof Done<T> done) {
      return new Done<>(function.apply(done.result()));
    }
    Refused<T> refused = (Refused<T>) this;
    return new Refused<>(refused.refusal(), refused.op(), refused.path());
  }
}
