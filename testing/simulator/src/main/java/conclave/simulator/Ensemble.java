package conclave.simulator;

import java.util.List;

/** What the simulated members share. */
record Ensemble(
    Scheduler scheduler,
    Randoms randoms,
    Options options,
    Network network,
    Invariants invariants,
    MixUpChecker mixUps,
    Mutation mutation,
    List<Member> members) {
  /** The calendar at the start of a simulation. */
  static final long EPOCH_MS = 1_700_000_000_000L;
}
