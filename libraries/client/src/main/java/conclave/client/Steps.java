package conclave.client;

import conclave.protocol.ErrorCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Combines the requests of an operation that a server can't do in one. */
final class Steps {
  private static final int IN_FLIGHT = 1000;

  private Steps() {}

  /** Continues with the result, or passes the refusal on. */
  static <T, R> CompletableFuture<Outcome<R>> ifDone(
      CompletableFuture<Outcome<T>> first, Function<T, CompletableFuture<R>> next) {
    return first.thenCompose(outcome ->
        outcome instanceof Outcome.Refused<T> refused
            ? CompletableFuture.<Outcome<R>>completedFuture(
                new Outcome.Refused<>(refused.refusal(), refused.op(), refused.path()))
            : next.apply(outcome.orThrow()).<Outcome<R>>thenApply(Outcome.Done::new));
  }

  /**
   * Reads something for each name, a limited number at a time. The result has the order of the
   * names.
   */
  static <T> CompletableFuture<Map<String, T>> readEach(
      List<String> names, Function<String, CompletableFuture<Optional<T>>> read) {
    CompletableFuture<Map<String, T>> all =
        CompletableFuture.completedFuture(new LinkedHashMap<>());
    for (int from = 0; from < names.size(); from += IN_FLIGHT) {
      List<String> window = names.subList(from, Math.min(names.size(), from + IN_FLIGHT));
      all = all.thenCompose(found -> readInto(found, window, read));
    }
    return all;
  }

  private static <T> CompletableFuture<Map<String, T>> readInto(
      Map<String, T> found,
      List<String> names,
      Function<String, CompletableFuture<Optional<T>>> read) {
    List<CompletableFuture<Optional<T>>> answers = names.stream().map(read).toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> {
          for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            answers.get(i).join().ifPresent(value -> found.put(name, value));
          }
          return found;
        });
  }

  /** Treats a znode that the client may not read as missing. */
  static <T> CompletableFuture<Optional<T>> ifPermitted(CompletableFuture<Optional<T>> read) {
    return read.exceptionallyCompose(failure ->
        ConclaveException.causeOf(failure) instanceof RefusedException refused
                && refused.error() == ErrorCode.NO_AUTH
            ? CompletableFuture.completedFuture(Optional.empty())
            : CompletableFuture.failedFuture(failure));
  }
}
