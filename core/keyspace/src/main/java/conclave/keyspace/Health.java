package conclave.keyspace;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The health checks of one server, for the probes of all its ports. Any thread may run them. */
public interface Health {
  /** A server that fails these checks needs a restart. They don't depend on other servers. */
  List<Check> LIVE = List.of(Check.SERIALIZABLE_READ);

  /** A server that fails these checks shouldn't get clients. */
  List<Check> READY =
      List.of(Check.DATA_CORRUPTION, Check.SERIALIZABLE_READ, Check.LINEARIZABLE_READ);

  /** The checks, by etcd's names. */
  enum Check {
    /** The server's data hasn't diverged from its leader's. */
    DATA_CORRUPTION,
    /** The server's replica responds, or waits for a disk. */
    SERIALIZABLE_READ,
    /** The server serves clients, and has applied everything committed before the check. */
    LINEARIZABLE_READ,

    /** The server is no learner that was started as etcd. Only {@code /readyz} has this check. */
    NON_LEARNER;

    /** The name in paths and answers. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The result of a check.
   *
   * @param failure why it has failed; null if it has passed
   */
  record Result(Check check, @Nullable String failure) {
    public boolean hasPassed() {
      return failure == null;
    }
  }

  /** Runs a check. The stage completes normally, within a few seconds. */
  CompletionStage<Result> run(Check check);

  /** Runs checks concurrently, and returns their results in the same order. */
  default CompletionStage<List<Result>> runAll(List<Check> checks) {
    CompletionStage<List<Result>> all = CompletableFuture.completedFuture(new ArrayList<>());
    for (Check check : checks) {
      all =
          all.thenCombine(
              run(check),
              (results, result) -> {
                results.add(result);
                return results;
              });
    }
    return all;
  }
}
