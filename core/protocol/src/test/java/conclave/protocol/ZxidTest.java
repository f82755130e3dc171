package conclave.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ZxidTest {
  private static final long LAST_OF_EPOCH_1 = 0x1ffffffffL;

  @Test
  void counterGrowsByOneOrALaterEpochBegins() {
    assertFollows(0x100000001L, 0x100000002L, true);
    assertFollows(0x100000002L, 0x300000001L, true);
    assertFollows(LAST_OF_EPOCH_1 - 1, LAST_OF_EPOCH_1, true);
    assertFollows(0, 1, true);
    assertFollows(0x100000002L, 0x100000002L, false);
    assertFollows(0x100000002L, 0x100000001L, false);
    assertFollows(0x100000002L, 0x100000004L, false);
    assertFollows(0x100000002L, 0x200000000L, false);
    assertFollows(0x100000002L, 0x200000002L, false);
    assertFollows(0x300000002L, 0x200000001L, false);
  }

  private static void assertFollows(long last, long next, boolean expected) {
    assertThat(Zxid.followsInEnsemble(last, next)).isEqualTo(expected);
    assertThat(Zxid.followsStandalone(last, next)).isEqualTo(expected);
  }

  /** In an ensemble, counter 0 stands for the beginning of an epoch (ZOOKEEPER-1277). */
  @Test
  void onlyAStandaloneServersCounterOverflowsIntoTheEpoch() {
    assertThat(Zxid.followsStandalone(LAST_OF_EPOCH_1, LAST_OF_EPOCH_1 + 1)).isTrue();
    assertThat(Zxid.followsInEnsemble(LAST_OF_EPOCH_1, LAST_OF_EPOCH_1 + 1)).isFalse();
  }
}
