/**
 * The replicated state machine. It uses no threads, clocks, sockets, files or logs; time and zxid
 * are arguments.
 *
 * <p>The entry point is {@link conclave.state.StateMachine}: {@code prepare(request) → transaction}
 * checks, {@code apply(transaction) → outcome, events} changes, {@code read} answers. Beside it are
 * {@link conclave.state.WatchTable}, one for each event loop, {@link conclave.state.SessionExpiry}
 * and {@link conclave.state.AclRules}.
 *
 * <h2>Threads</h2>
 *
 * <p>The owner provides the locks. One thread, the writer, calls {@code prepare} and {@code
 * collectable} without a lock, and {@code apply}, {@code beginSnapshot}, {@code attach} and {@code
 * recountQuotas} under the exclusive lock.
 *
 * <p>Any thread may call {@code read} under the shared lock or an optimistic stamp. With a stamp,
 * it may see a tree in the middle of a change, write invalid output or throw a RuntimeException.
 * But it terminates, allocates no more than the tree's true size justifies, and changes nothing. If
 * the stamp is no longer valid, the caller discards the output. All other reads need the shared
 * lock; {@code lastAppliedZxid} needs none.
 *
 * <p>A {@code WatchTable} is changed by its own event loop under the shared lock, and fired by
 * {@code apply}. A {@code SnapshotImage} is read by one thread under the shared lock.
 */
@NullMarked
package conclave.state;

import org.jspecify.annotations.NullMarked;
