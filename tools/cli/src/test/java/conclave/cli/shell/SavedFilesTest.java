package conclave.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.cli.common.Credentials;
import conclave.cli.common.TargetOptions;
import conclave.cli.shell.servers.ReconfigCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the files of commands in the forms in which editors save them. */
class SavedFilesTest {
  private static final String MEMBERS = "server.1=a:1:2\r\nserver.2=b:1:2\r\n";

  @TempDir Path dir;

  private Path save(String text, String encoding) throws IOException {
    return Files.write(dir.resolve("file"), text.getBytes(encoding));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void firstLineCountsBehindAByteOrderMark(String encoding) throws Exception {
    assertThat(ReconfigCommand.read(save("\ufeff" + MEMBERS, encoding)))
        .isEqualTo("server.1=a:1:2,server.2=b:1:2");
    assertThat(Credentials.read(save("\ufeffdigest:bob:secret\r\n", encoding)))
        .singleElement()
        .extracting(Credentials::scheme)
        .isEqualTo("digest");
    Path tls = save("\ufeffzookeeper.client.secure=true \r\n", encoding);
    assertThatThrownBy(() -> new TargetOptions().targetWithClientConfiguration(tls))
        .hasMessageContaining("enables TLS");
  }

  @Test
  void noBreakSpaceIsNamed() {
    assertThatThrownBy(() -> ReconfigCommand.read(save("\u00a0" + MEMBERS, "UTF-8")))
        .hasMessageContaining("line 1 contains a no-break space");
    assertThatThrownBy(() -> Credentials.read(save("\u00a0digest:bob:secret", "UTF-8")))
        .hasMessageContaining("no-break space");
    assertThatThrownBy(() ->
            new TargetOptions()
                .targetWithClientConfiguration(save("zookeeper.client.secure=true\u00a0", "UTF-8")))
        .hasMessageContaining("zookeeper.client.secure contains a no-break space");
  }
}
