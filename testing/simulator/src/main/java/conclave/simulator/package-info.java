/**
 * Deterministic simulation of whole ensembles in one thread: virtual time, network, disks and
 * processes around the production code of the replica, the state machine, the storage and the
 * codecs. {@link conclave.simulator.Simulation} runs one seed and returns a verdict.
 *
 * <p>Other clients than the simulator's own take part as a {@link conclave.simulator.Workload}.
 *
 * <p>All randomness comes from the seed, so every run can be repeated exactly. Faults are drawn
 * before the run, each from its own source of randomness. So {@link conclave.simulator.Shrinker}
 * can leave out some of them without changing the others.
 */
@NullMarked
package conclave.simulator;

import org.jspecify.annotations.NullMarked;
