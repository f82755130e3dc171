package conclave.simulator;

import conclave.simulator.Fault.Timed;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a simulation.
 *
 * @param violation the broken guarantee; null if there is none
 * @param virtualMs how much virtual time passed
 * @param transactions the number of committed transactions
 * @param events the number of simulated steps
 * @param trace a hash of everything that happened; equal for equal runs
 */
public record Verdict(
    long seed,
    @Nullable Violation violation,
    List<Timed> faults,
    long virtualMs,
    long transactions,
    long events,
    long trace) {

  /** Whether every guarantee was kept. */
  public boolean isGood() {
    return violation == null;
  }
}
