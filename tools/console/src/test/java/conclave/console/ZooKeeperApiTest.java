package conclave.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The same expectations in front of ZooKeeper 3.9. */
@Tag("full")
class ZooKeeperApiTest
    implements ZnodeContract, PermissionContract, CoordinationContract, ProgramsContract {
  private static ApacheServer server;

  @BeforeAll
  static void start(@TempDir Path home) throws IOException {
    server = new ApacheServer(home);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Override
  public Api api() {
    return server.api;
  }

  @Test
  void missingPartsSayHowToAddThem() {
    assertThat(api().get("keys").refused("not-configured").text("detail")).contains("--etcd");
    assertThat(api().get("history/a").refused("not-configured").text("detail")).contains("--from");
  }
}
