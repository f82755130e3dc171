package conclave.simulator;

import conclave.simulator.Fault.Timed;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds a small list of faults that breaks the same guarantee, by delta debugging: leaves out parts
 * of the list, first halves and finally single faults, as long as the guarantee is still broken.
 */
public final class Shrinker {
  private final Predicate<List<Timed>> breaks;
  private final int maxRuns;
  private int runs;

  private Shrinker(Predicate<List<Timed>> breaks, int maxRuns) {
    this.breaks = breaks;
    this.maxRuns = maxRuns;
  }

  /**
   * Returns the smallest list that was found.
   *
   * @param maxRuns the maximum number of simulations
   * @param progress receives a line after each step
   */
  public static List<Timed> shrink(
      Verdict failed, Options options, int maxRuns, Consumer<String> progress) {
    return shrink(failed, options, Mutation.NONE, maxRuns, progress);
  }

  static List<Timed> shrink(
      Verdict failed, Options options, Mutation mutation, int maxRuns, Consumer<String> progress) {
    String guarantee =
        Objects.requireNonNull(failed.violation(), "no guarantee was broken").guarantee();
    Predicate<List<Timed>> breaks =
        faults -> {
          Violation found =
              Simulation.run(failed.seed(), options, faults, mutation, null).violation();
          return found != null && found.guarantee().equals(guarantee);
        };
    return new Shrinker(breaks, maxRuns).shrink(failed.faults(), progress);
  }

  private List<Timed> shrink(List<Timed> faults, Consumer<String> progress) {
    List<Timed> smallest = faults;
    int parts = 2;
    while (!smallest.isEmpty() && runs < maxRuns) {
      List<Timed> smaller = withoutOnePart(smallest, parts);
      if (smaller != null) {
        smallest = smaller;
        parts = Math.max(2, parts - 1);
        progress.accept(smallest.size() + " faults after " + runs + " runs");
      } else if (parts >= smallest.size()) {
        return smallest;
      } else {
        parts = Math.min(smallest.size(), 2 * parts);
      }
    }
    return smallest;
  }

  private @Nullable List<Timed> withoutOnePart(List<Timed> faults, int parts) {
    int size = faults.size();
    for (int part = 0; part < parts && runs < maxRuns; part++) {
      int from = (int) ((long) size * part / parts);
      int to = (int) ((long) size * (part + 1) / parts);
      if (from < to) {
        List<Timed> rest = new ArrayList<>(faults.subList(0, from));
        rest.addAll(faults.subList(to, size));
        runs++;
        if (breaks.test(rest)) {
          return rest;
        }
      }
    }
    return null;
  }
}
