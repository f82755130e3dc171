package conclave.cli;

import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.EtcdCommand;
import conclave.harness.MemberPorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class KeyCommandOnEtcdTest extends KeyCommandContract {
  private static final MemberPorts PORTS = MemberPorts.free();
  private static ChildProcess etcd;

  @BeforeAll
  static void start(@TempDir Path home) throws Exception {
    etcd = new ChildProcess(home.resolve("etcd.log"));
    etcd.start(EtcdCommand.of(List.of(PORTS), 1, home.resolve("data"), "http"));
    Await.until("etcd serves", 120_000, () -> etcd.log().contains("serving insecure client"));
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  @Override
  String url() {
    return "http://127.0.0.1:" + PORTS.client();
  }
}
