package conclave.recipes;

import conclave.client.BlockingClient;
import conclave.client.ConclaveClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The recipes of one family, for the tests of the rules that apply to all recipes: {@link
 * RefusedRequestsTest} and {@link RecipeRulesTest}, {@link RecipeLimitsTest}. Each method returns
 * uses of recipes by name. A recipe must be in every table whose rule it could break.
 */
interface RecipeFamily {
  static List<RecipeFamily> all() {
    return List.of(new LockFamily(), new QueueFamily());
  }

  /** Merges one table of all families. */
  static <T> Map<String, T> all(Function<RecipeFamily, Map<String, T>> table) {
    Map<String, T> rows = new LinkedHashMap<>();
    all().forEach(family -> rows.putAll(table.apply(family)));
    return rows;
  }

  /** Calls that fail when the server's refusal is final. They use {@code /a} and {@code /b}. */
  default Map<String, Function<ConclaveClient, CompletableFuture<?>>> calls() {
    return Map.of();
  }

  /**
   * Recipes that continue until they are closed. They use {@code /a} and {@code /b}. A returned
   * future must complete when the client is closed.
   */
  default Map<String, Function<ConclaveClient, Object>> standing() {
    return Map.of();
  }

  /** Blocking methods, which must be refused on the client's thread. */
  default Map<String, BlockingCall> blocking() {
    return Map.of();
  }

  /** Calls with a time limit. */
  default Map<String, LimitedCall> limited() {
    return Map.of();
  }

  /** Calls that wait for another client. */
  default Map<String, Wait> waits() {
    return Map.of();
  }

  /** Recipes that call application code. */
  default Map<String, Callback> callbacks() {
    return Map.of();
  }

  /** Uses that can be repeated any number of times. */
  default Map<String, Rounds> rounds() {
    return Map.of();
  }

  /** A blocking method, called with a path at which no znode exists. */
  interface BlockingCall {
    Object run(ConclaveClient client, String path) throws Exception;
  }

  /** A call that ends within a limit. */
  interface LimitedCall {
    CompletableFuture<?> run(ConclaveClient client, String path, Duration within);
  }

  /** A call that waits for another client. */
  interface Wait {
    /**
     * Begins to wait.
     *
     * @param waiter the client that waits
     * @param other the client that it waits for: it holds the lock, for example, or does nothing
     */
    CompletableFuture<?> begin(ConclaveClient waiter, ConclaveClient other, String path)
        throws Exception;
  }

  /** A recipe that calls application code. */
  interface Callback {
    /**
     * Registers the callbacks, all at one recipe object if it accepts several.
     *
     * @return a handle that closes the recipe
     */
    AutoCloseable start(ConclaveClient client, String path, List<Runnable> callbacks)
        throws Exception;

    /**
     * Makes the recipe call each callback once more.
     *
     * @param time a different number for each call
     */
    void trigger(BlockingClient other, String path, int time) throws Exception;
  }

  /**
   * A use that can be repeated any number of times.
   *
   * @param counted the parents of the recipe's sequential znodes, relative to the path; empty for
   *     the path itself
   */
  record Rounds(List<String> counted, Opener opener) {
    /**
     * Creates rounds of a recipe that creates sequential znodes directly below the path, or none.
     */
    Rounds(Opener opener) {
      this(List.of(""), opener);
    }

    /** Creates the recipe's objects, which all rounds share. */
    interface Opener {
      Round open(ConclaveClient client, String path) throws Exception;
    }

    /** Uses the recipe once, checks the result, and restores the initial state. */
    interface Round {
      void run() throws Exception;
    }
  }
}
