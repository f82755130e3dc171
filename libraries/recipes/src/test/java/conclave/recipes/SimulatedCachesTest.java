package conclave.recipes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs caches and one-shot watches of the production client in simulations with faults. */
@Tag("full")
class SimulatedCachesTest {
  @Test
  void cachesAndWatchesConvergeAfterFaults() {
    SimulatedRecipesTest.check(members -> new CacheWorkload(4, members));
  }
}
