package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collection;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Checks that a read after a sync sees every write of one znode that was acknowledged before the
 * sync was sent. All clients of an ensemble share it.
 */
final class SyncCheck {
  private final AtomicInteger acknowledgedVersion = new AtomicInteger();
  private final AtomicInteger checkedReads = new AtomicInteger();
  private volatile Set<Integer> exempt = Set.of();

  /** Sets the members whose syncs may be stale. */
  void exempt(Collection<Integer> sids) {
    exempt = Set.copyOf(sids);
  }

  void acknowledged(int version) {
    acknowledgedVersion.accumulateAndGet(version, Math::max);
  }

  /** Returns the oldest version that a sync through this member may lead to. */
  int requiredVersion(int sid) {
    return exempt.contains(sid) ? 0 : acknowledgedVersion.get();
  }

  /**
   * Checks a read.
   *
   * @param requiredVersion the result of {@link #requiredVersion} before the sync was sent
   */
  void check(int sid, int version, int requiredVersion) {
    if (requiredVersion > 0 && !exempt.contains(sid)) {
      assertThat(version)
          .as("the version after a sync through server %d", sid)
          .isGreaterThanOrEqualTo(requiredVersion);
      checkedReads.incrementAndGet();
    }
  }

  int checkedReads() {
    return checkedReads.get();
  }
}
