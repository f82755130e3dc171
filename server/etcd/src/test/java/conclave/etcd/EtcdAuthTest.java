package conclave.etcd;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;

/** Proves the expectations of the contract on etcd itself. */
class EtcdAuthTest extends AuthContract {
  @Override
  TestServer start(Path directory) throws IOException {
    assumeTrue(
        TestServer.isEtcdInstalled(), "needs etcd 3.4 (Debian 12: apt-get install etcd-server)");
    return TestServer.etcd(directory);
  }
}
