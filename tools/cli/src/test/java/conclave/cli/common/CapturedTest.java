package conclave.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.testkit.TestServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

class CapturedTest {
  @RegisterExtension final Captured captured = new Captured();

  @Test
  void aServerInTheSameJvmAddsNothing() {
    TestServer.start().close();

    assertThat(captured.out() + captured.err()).isEmpty();
  }

  @Test
  void aWarningOfTheClientIsCaptured() {
    LoggerFactory.getLogger(ConclaveClient.class).warn("The login failed");

    assertThat(captured.err()).contains("The login failed");
  }
}
