package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.EnsembleProbe;
import conclave.admin.EnsembleReport;
import conclave.admin.MemberStatus;
import conclave.client.ClientOptions;
import java.nio.file.Path;
import java.util.List;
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
      MemberStatus leader = MemberStatus.ask("127.0.0.1", members.ports(1).client(), null, 20_000);
      assertThat(EnsembleReport.probe(List.of(leader), ClientOptions.defaults(), 20_000))
          .isEqualTo(new EnsembleProbe(true, 1, null, true));
    }
  }
}
