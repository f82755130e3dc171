package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.admin.EnsembleProbe;
import conclave.admin.EnsembleReport;
import conclave.admin.connection.Target;
import conclave.client.ConclaveClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RequiredLoginProbeTest {
  @Test
  @Tag("full")
  void probeReportsThatItNeedsALogin(@TempDir Path home) throws Exception {
    try (ConfiguredMembers members = new ConfiguredMembers(home)) {
      members.configure(
          1,
          members.lines(1),
          "standaloneEnabled=false",
          "enforce.auth.enabled=true",
          "enforce.auth.schemes=digest");
      members.serve(1);
      assertThat(EnsembleReport.ask(Target.of(members.address(1)), 20_000).probe())
          .isEqualTo(new EnsembleProbe(true, 1, null, true, 0));
      // A page needs an extension, for which the client asks first.
      try (ConclaveClient client = ConclaveClient.connect(members.address(1)).join()) {
        assertThatThrownBy(() -> client.getChildrenPage("/", "", 10, false).join().orThrow())
            .hasMessageContaining("SESSION_CLOSED_REQUIRE_SASL_AUTH");
      }
    }
  }
}
