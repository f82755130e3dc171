package conclave.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class PeerOptionsTest {
  /**
   * Otherwise {@code bench compare} looks for the jars in a directory that the build doesn't make.
   */
  @Test
  void comparesWithTheVersionThatTheBuildFetches() throws Exception {
    assertThat(Files.readString(Path.of("../..", "pom.xml")))
        .contains("<zookeeper.version>" + PeerOptions.ZOOKEEPER_VERSION + "</zookeeper.version>");
  }
}
