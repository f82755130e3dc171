package conclave.compat;

import conclave.harness.FreePorts;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/**
 * The follower that accepts observers at {@code observerMasterPort}. All servers of a test have the
 * same address, so only one of them can use that port.
 */
final class ObserverHost {
  static final int SID = 1;

  private ObserverHost() {}

  /** Returns each server's configuration. Observers that aren't hosted connect to the leader. */
  static IntFunction<ServerSpec> specs(ServerSpec shared, IntPredicate isHosted) {
    ServerSpec withPort = shared.with("observerMasterPort", Integer.toString(FreePorts.next()));
    return sid -> sid == SID || isHosted.test(sid) ? withPort : shared;
  }
}
