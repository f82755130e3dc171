package conclave.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ErrorCodeTest {
  /** Error codes that kazoo 2.8, ZooKeeper's Java client 3.4 and the C client 3.4 all know. */
  private static final Set<Integer> KNOWN_TO_ALL =
      Set.of(
          0, -1, -2, -3, -4, -5, -6, -7, -8, -100, -101, -102, -103, -108, -110, -111, -112, -113,
          -114, -115, -118, -119);

  @ParameterizedTest
  @EnumSource
  void oldClientsGetOnlyKnownErrorCodes(ErrorCode error) {
    ErrorCode told = error.forOldClients();

    assertThat(KNOWN_TO_ALL).contains(told.code());
    if (KNOWN_TO_ALL.contains(error.code())) {
      assertThat(told).isEqualTo(error);
    }
  }
}
