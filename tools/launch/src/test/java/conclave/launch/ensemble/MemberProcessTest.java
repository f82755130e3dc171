package conclave.launch.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MemberProcessTest {
  @Test
  void theOperatorsFlagsReplaceConflictingDefaults() {
    assertThat(MemberProcess.defaults(List.of("-Da=b", "-XX:+UseGCOverheadLimit")))
        .contains("-XX:+UseSerialGC", "-Xmx512m");
    assertThat(MemberProcess.defaults(List.of("-XX:+UseG1GC", "-Xms1g")))
        .containsExactly("-XX:+ExitOnOutOfMemoryError");
  }
}
