package conclave.launch.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class FlagPageTest {
  @Test
  void theManualHasTheTable() throws IOException {
    assertThat(Files.readString(Path.of("../../docs/reference/commands/etcd.md")))
        .endsWith(FlagPage.text());
  }
}
