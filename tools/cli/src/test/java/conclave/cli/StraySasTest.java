package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Jvm;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class StraySasTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "backup list repository SAS",
        "backup list SAS",
        "backup prune repository --keep SAS",
        "backup create . SAS",
        "SAS",
        "server SAS --debug",
        "status SAS"
      })
  void signatureIsNotEchoed(String line, @TempDir Path dir) {
    Command.Result result =
        Command.of(Jvm.conclave("-Djdk.net.hosts.file=/dev/null"))
            .with((Object[]) line.replace("SAS", "sv=2022-11-02&sig=secret%2B&sp=r").split(" "))
            .in(dir)
            .runMerged();
    assertThat(result.exitCode()).isNotZero();
    assertThat(result.out()).contains("sig=***").doesNotContain("secret");
    assertThat(dir).isEmptyDirectory();
  }

  @Test
  void passwordInAUrlIsNotEchoed() {
    String url = "http://root:secret@127.0.0.1:" + FreePorts.next();
    Command get = Command.of(Jvm.conclave(), "key", "get", "k", "--timeout=200ms", "--server", url);
    assertThat(get.runMerged().out()).contains("root:***@").doesNotContain("secret");
  }
}
