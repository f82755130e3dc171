package conclave.replica.identity;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.replica.role.OneMember;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ConflictsTest extends OneMember {
  private final Conflicts conflicts = new Conflicts(withoutRole(1, 1));

  ConflictsTest() {
    super(false);
  }

  @Test
  void olderVersionOfALeaderCastsNoDoubtOnTheData() {
    conflicts.report(Conflict.ofVersion(2));
    assertThat(conflicts.concernData()).isFalse();
    conflicts.report(Conflict.ofIds(3, 0xa, 0xb));
    assertThat(conflicts.concernData()).isTrue();
  }

  @Test
  void atMost64ServersAreListed() {
    LongStream.range(100, 200).mapToObj(Conflict::ofVersion).forEach(conflicts::report);
    assertThat(conflicts.all()).hasSize(64);
  }
}
