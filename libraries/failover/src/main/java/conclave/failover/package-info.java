/**
 * Keeps exactly one of several services active. The entry point is {@link
 * conclave.failover.FailoverController}. It runs beside one service, checks its health, takes part
 * in an election, and makes the service active or standby.
 *
 * <p>{@link conclave.failover.FailoverMachine} contains the failover logic. It handles {@link
 * conclave.failover.Input}s and returns {@link conclave.failover.Action}s, without threads, clocks
 * or I/O. One thread of the controller owns it, and all other threads send their results to that
 * thread. The znodes and the protocol are those of Hadoop's ActiveStandbyElector.
 */
@NullMarked
package conclave.failover;

import org.jspecify.annotations.NullMarked;
