package conclave.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.replica.admission.WatchLimit;
import org.junit.jupiter.api.Test;

/** The default limits for watches, in a heap of 128 MiB. */
class WatchLimitTest {
  private static final long MIB = 1 << 20;
  private static final HeapShares HEAP = new HeapShares(128 * MIB, 128 * MIB);

  private final WatchLimit limit = new WatchLimit(16 * MIB, 32 * MIB);

  private static WatchLimit.Usage usage(long totalMib, long tenantBytes, long treeMib) {
    return new WatchLimit.Usage(
        tenantBytes, tenantBytes, totalMib * MIB, 0, HEAP.roomBytes(treeMib * MIB));
  }

  @Test
  void renewalsMayUseTheHeapThatTheTreeLeaves() {
    assertThat(limit.refusalOfNew(usage(80, 9 * MIB, 1))).contains("maxWatchBytes");
    assertThat(limit.refusalOfRenewal(usage(80, 9 * MIB, 1))).isNull();
    assertThat(limit.refusalOfRenewal(usage(80, 9 * MIB, 40))).contains("free heap");
  }

  @Test
  void smallClientsRenewTheirWatchesWhenLargeOnesAreRefused() {
    assertThat(limit.refusalOfRenewal(usage(33, 9 * MIB, 70))).isNotNull();
    assertThat(limit.refusalOfRenewal(usage(33, 1000, 70))).isNull();
  }

  @Test
  void smallConnectionOfALargeTenantHasHalfOfTheReserve() {
    assertThat(limit.refusalOfRenewal(new WatchLimit.Usage(200, 9 * MIB, 33 * MIB, 0, 0))).isNull();
    assertThat(limit.refusalOfRenewal(new WatchLimit.Usage(200, 9 * MIB, 35 * MIB, 0, 0)))
        .isNotNull();
  }

  @Test
  void refusedSessionIsAskedAgainWhenItMustHaveExpired() {
    limit.refuseSession(7, 4000, 1000);

    assertThat(limit.refusesSession(7, 9000)).isTrue();
    assertThat(limit.refusesSession(8, 9000)).isFalse();
    assertThat(limit.refusesSession(7, 19_000)).isFalse();
  }
}
