package conclave.server.quorum;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.server.config.ServerConfig.QuorumAddress;
import java.net.BindException;
import org.junit.jupiter.api.Test;

/** A server with several configured addresses. */
class PortBindingTest {
  private static final QuorumAddress LOCAL = new QuorumAddress("127.0.0.1", 0, 0);

  /** Reserved for documentation, so no machine has it. */
  private static final QuorumAddress ELSEWHERE = new QuorumAddress("192.0.2.1", 0, 0);

  private static void start(QuorumAddress... addresses) throws Exception {
    new Members().with(1, addresses).start(1, new RecordingInbox()).stop();
  }

  @Test
  void oneUsableAddressIsEnough() {
    assertThatCode(() -> start(ELSEWHERE, LOCAL)).doesNotThrowAnyException();
  }

  @Test
  void startFailsWithoutAUsableAddress() {
    assertThatThrownBy(() -> start(ELSEWHERE, ELSEWHERE))
        .cause()
        .isInstanceOf(BindException.class)
        .hasMessageContaining("192.0.2.1")
        .hasMessageContaining("the line server.1, because /data/myid contains 1");
  }
}
