package conclave.state;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Id;
import conclave.protocol.Request;
import conclave.protocol.SequenceCounter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reserved name raises its parent's counter for sequential names. */
class SequenceCounterTest {
  private final Harness h = new Harness();

  private int counterAfter(String name) {
    h.create("/q/" + name);
    h.delete("/q/" + name);
    return SequenceCounter.of(h.stat("/q"));
  }

  @Test
  void theCounterRisesAndNeverFalls() {
    h.create("/q");
    assertThat(counterAfter(SequenceCounter.nameThatRaisesTo(2_000_000_000)))
        .isEqualTo(2_000_000_000);
    assertThat(counterAfter(SequenceCounter.nameThatRaisesTo(5))).isEqualTo(2_000_000_001);
    assertThat(h.create("/q/i-", CreateMode.PERSISTENT_SEQUENTIAL)).isEqualTo("/q/i-2000000001");
  }

  @Test
  void anOverflowedCounterOnlyCounts() {
    h.create("/q");
    counterAfter(SequenceCounter.nameThatRaisesTo(Integer.MAX_VALUE));
    counterAfter("overflow");
    counterAfter(SequenceCounter.nameThatRaisesTo(5));
    assertThat(h.create("/q/i", CreateMode.PERSISTENT_SEQUENTIAL)).isEqualTo("/q/i-2147483647");
  }

  @Test
  void withoutAdminPermissionTheNameIsOrdinary() {
    h.create("/q");
    h.run(new Request.SetAcl("/q", List.of(new Acl(Acl.ALL & ~Acl.ADMIN, Id.ANYONE)), -1));
    assertThat(counterAfter(SequenceCounter.nameThatRaisesTo(1000))).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "conclave-counter-1000",
        "conclave-counter-9999999999",
        "conclave-counter-+000001000",
        "xconclave-counter-0000001000"
      })
  void similarNamesAreOrdinary(String name) {
    h.create("/q");
    assertThat(counterAfter(name)).isEqualTo(1);
  }
}
