package conclave.etcd;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Proves the expectations of the contract on etcd itself. */
@Tag("full")
class EtcdAuthTest extends AuthContract {
  @Override
  TestServer start(Path directory) throws IOException {
    assertTrue(
        TestServer.isEtcdInstalled(), "needs etcd 3.4 (Debian 12: apt-get install etcd-server)");
    return TestServer.etcd(directory);
  }

  @Override
  TestServer startWithTokenTtl(Path directory, int seconds) throws IOException {
    return TestServer.etcd(directory, "--auth-token-ttl=" + seconds);
  }
}
