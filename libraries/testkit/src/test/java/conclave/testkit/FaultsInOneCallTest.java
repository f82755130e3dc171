package conclave.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import java.io.IOException;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

class FaultsInOneCallTest {
  @Test
  void aServerExpiresASession() throws IOException {
    try (TestServer server = TestServer.start()) {
      assertExpires(server.port(), server::expireSession);
      assertThat(server.server().data("/owned")).isNull();
    }
  }

  @Test
  void anEnsembleLosesItsLeaderAndExpiresASession() throws IOException {
    try (TestEnsemble ensemble = TestEnsemble.start(3)) {
      long stopped = ensemble.stopLeader();
      assertThat(ensemble.running()).hasSize(2).doesNotContain(stopped);
      long follower = ensemble.followers().getFirst();
      ensemble.awaitServing();

      assertExpires(ensemble.server(follower).clientPort(), ensemble::expireSession);
      assertThat(ensemble.server(follower).data("/owned")).isNull();
    }
  }

  private static void assertExpires(int port, LongConsumer expire) throws IOException {
    try (RawClient owner = RawClient.connect(port);
        RawClient returning = RawClient.open(port)) {
      owner.ok(new Request.Create(OpCode.CREATE, "/owned", new byte[1], Acl.OPEN, 1, 0));

      expire.accept(owner.sessionId());

      assertThat(returning.handshake(owner.sessionId(), owner.password(), 10_000).timeoutMs())
          .isZero();
      assertThatIllegalArgumentException().isThrownBy(() -> expire.accept(owner.sessionId()));
    }
  }
}
