package conclave.storage.snapshot;

import conclave.state.Notices;
import conclave.state.Restore;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import java.util.concurrent.ForkJoinPool;
import java.util.function.LongSupplier;

/** Loads a snapshot while the JVM's common pool computes the digests of its znodes. */
public final class ParallelRestore {
  private ParallelRestore() {}

  public static Restore of(StateConfig config, Notices notices) {
    return StateMachine.restore(config, notices).computingBy(ParallelRestore::start);
  }

  private static LongSupplier start(LongSupplier computation) {
    return ForkJoinPool.commonPool().submit(computation::getAsLong)::join;
  }
}
