package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.client.ConclaveClient;
import conclave.testkit.ConclaveExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests commands at a healthy server that accepts no more connections from their address. */
@Timeout(120)
class ConnectionLimitTest {
  @RegisterExtension
  static final ConclaveExtension SERVER = new ConclaveExtension("maxClientCnxns=1");

  @RegisterExtension final Captured captured = new Captured();

  @Test
  void commandsNameTheLimitAndReportNoOutage() {
    try (ConclaveClient only = ConclaveClient.connect(SERVER.connectString()).join()) {
      assertThat(Main.execute("status", "--timeout", "20000", SERVER.connectString())).isOne();
      assertThat(captured.out()).contains("maxClientCnxns").doesNotContain("Writes are refused");

      assertThat(Main.execute("ls", "--server", SERVER.connectString(), "/")).isEqualTo(3);
      assertThat(captured.err()).contains("maxClientCnxns");
      assertThat(only.getConfig().join().value()).isPresent();
    }
  }
}
