package conclave.replica.features;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.MembershipText;
import conclave.protocol.QuorumFeatures;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerUrlsFeatureTest {
  private static boolean permits(int features, String before, String after) {
    return new FeatureTable(1, new TreeMap<>(Map.of(1L, features)))
        .permits(
            MembershipText.parse("server.1=" + before), MembershipText.parse("server.1=" + after));
  }

  @ParameterizedTest
  @CsvSource({
    "a:1:1, https://a:1:1, false",
    "a:1:1, a:1:1|b:1:1, false",
    "a:1:1, b:1:1, true",
    "https://a:1:1, a:1:1, true",
    "https://a:1:1, https://b:1:1, true",
    "a:1:1|b:1:1, a:1:1|c:1:1, true",
    "a:1:2, a:1:2|b:1:2, true"
  })
  void olderMemberPreventsOnlyLinesThatItCannotRead(String before, String after, boolean reads) {
    assertThat(permits(QuorumFeatures.ALL, before, after)).isTrue();
    assertThat(permits(QuorumFeatures.MEMBER_RECORD - 1, before, after)).isEqualTo(reads);
  }

  /** After a ZooKeeper leader, a member without an announcement may be running. */
  @Test
  void memberCountsAsUnstartedOnlyIfALeaderHasCollectedFeatures() {
    assertThat(FeatureTable.EMPTY.isUnstarted(2)).isFalse();
    assertThat(new FeatureTable(1, new TreeMap<>(Map.of(1L, QuorumFeatures.ALL))).isUnstarted(2))
        .isTrue();
  }
}
