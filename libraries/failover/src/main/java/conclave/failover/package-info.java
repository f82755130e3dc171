/**
 * Keeps exactly one of several services active. The entry point is {@link
 * conclave.failover.FailoverController}. It runs beside one service, checks its health, takes part
 * in an election, and makes the service active or standby.
 *
 * <p>{@link conclave.failover.FailoverMachine} contains the failover logic. It handles {@link
 * conclave.failover.Input}s and returns {@link conclave.failover.Action}s, without threads, clocks
 * or I/O. One thread of the controller owns it, and all other threads send their results to that
 * thread. The znodes and the protocol are those of Hadoop's ActiveStandbyElector.
 *
 * <h2>Fencing instead of clocks</h2>
 *
 * <p>A process can freeze for longer than any timeout and then continue, even in the middle of
 * {@code becomeActive}. So an expired lock doesn't prove that the previously active service has
 * stopped. A controller that gets the lock therefore first fences the node that the breadcrumb
 * names. If no fencing method succeeds, no node takes over until an operator intervenes.
 *
 * <p>The controller differs from Hadoop's in these points:
 *
 * <ul>
 *   <li>It makes its service standby before it joins the election. An earlier controller on this
 *       node may have begun a promotion.
 *   <li>After a timeout of {@code becomeActive}, it assumes that the promotion may still happen,
 *       and refuses the fencing method {@code graceful}. The request may still be waiting in the
 *       service's socket.
 *   <li>It asks the old service's controller to make the service standby. Only that controller
 *       knows whether a running hook could make the service active again.
 *   <li>After a restart on the same node, it deletes its old lock, because no node is active until
 *       that lock's session expires.
 *   <li>It checks the role that the service reports, because a hook's exit code can be wrong.
 *   <li>It accepts a breadcrumb as its own only with proof that the same host has written it. Two
 *       hosts can have the same name and address.
 *   <li>It refuses to fence a node whose controller answers from another machine than the one in
 *       the breadcrumb. Addresses can't show that, because one controller can have several.
 * </ul>
 *
 * <p>A controller uses the text of the lock and the breadcrumb only to select a node of its own
 * configuration. Addresses, {@code vars} and commands always come from there.
 *
 * <p><b>Failing back is cautious.</b> If a preferred node takes over and doesn't stay active for an
 * hour, it waits twice as long before each further attempt. The second node by priority waits for
 * twice {@code failBack}, and the third for three times, so that the service moves only once.
 */
@NullMarked
package conclave.failover;

import org.jspecify.annotations.NullMarked;
