package conclave.launch.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MemberProcessTest {
  @Test
  void theOperatorsFlagsReplaceConflictingDefaults() {
    assertThat(MemberProcess.defaults(List.of("-Da=b", "-XX:+UseGCOverheadLimit")))
        .contains("-XX:+UseSerialGC", "-Xmx512m");
    assertThat(MemberProcess.defaults(List.of("-XX:+UseG1GC", "-Xms1g")))
        .containsExactly("-XX:+ExitOnOutOfMemoryError");
  }

  @Test
  void theHeapVariableComesBeforeTheFlagsThatOverrideIt() {
    Map<String, String> environment =
        Map.of("ZK_SERVER_HEAP", "700", "SERVER_JVMFLAGS", "-Xmx1g", "JVMFLAGS", " -Da=b ");

    assertThat(MemberProcess.given(environment)).containsExactly("-Xmx700m", "-Xmx1g", "-Da=b");
  }
}
