package conclave.etcd.call;

import conclave.etcd.rpc.GrpcStatus;
import conclave.etcd.rpc.ReplyStream;
import conclave.keyspace.UnavailableException;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Ends a call that asks for a leader, if the server has none for the whole of {@code
 * EtcdOptions.leaderTimeoutMs}, or expects none soon. Belongs to the event loop of the call.
 */
public final class LeaderCheck {
  private static final long WITH_LEADER_MS = 500;
  private static final long WITHOUT_LEADER_MS = 25;

  private final RpcMethods methods;
  private final ReplyStream call;
  private @Nullable Future<?> timer;

  public LeaderCheck(RpcMethods methods, ReplyStream call) {
    this.methods = methods;
    this.call = call;
  }

  /** Runs an action as soon as the server has a leader, or ends the call. */
  public void await(Runnable action) {
    await(action, System.nanoTime());
  }

  private void await(Runnable action, long sinceNanos) {
    long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos);
    if (methods.hasLeader()) {
      action.run();
    } else if (waitedMs >= methods.options().leaderTimeoutMs()
        || methods.service().isLeaderOverdue()) {
      call.end(GrpcStatus.of(UnavailableException.Reason.NO_LEADER));
    } else {
      schedule(() -> await(action, sinceNanos), WITHOUT_LEADER_MS);
    }
  }

  /** Checks for a leader until {@link #cancel}. */
  public void repeat() {
    schedule(() -> await(this::repeat), WITH_LEADER_MS);
  }

  private void schedule(Runnable check, long delayMs) {
    timer = call.eventLoop().schedule(check, delayMs, TimeUnit.MILLISECONDS);
  }

  public void cancel() {
    if (timer != null) {
      timer.cancel(false);
    }
  }
}
