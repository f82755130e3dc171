package conclave.cli;

import conclave.testkit.TestServer;
import org.junit.jupiter.api.AutoClose;

class KeyCommandTest extends KeyCommandContract {
  @AutoClose private static final TestServer SERVER = TestServer.start("etcdClientPort=0");

  @Override
  String url() {
    return SERVER.etcdEndpoint();
  }
}
