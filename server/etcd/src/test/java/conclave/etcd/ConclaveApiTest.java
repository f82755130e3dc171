package conclave.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.etcd.host.EtcdOptions;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Runs the contract against Conclave's port. */
class ConclaveApiTest extends ClientsContract {
  @Override
  TestServer start(Path directory) throws IOException {
    return TestServer.conclave(new MemoryKeyspace(), EtcdOptions.DEFAULT);
  }

  /** etcd 3.4 has no such path, but clients that use it by default are still installed. */
  @Test
  void pathsOfEtcd33Work() throws Exception {
    assertThat(post("/v3alpha/maintenance/status", "{}")).startsWith("200 ");
  }
}
