package conclave.consensus.members;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FoundingRuleTest {
  @ParameterizedTest
  @CsvSource({
    "AFTER_LISTENING, true, true",
    "AFTER_ALL_ANSWERS, true, false",
    "NEVER, false, false"
  })
  void noRuleFoundsBesideDataOrAtOnce(FoundingRule rule, boolean byAnswers, boolean byListening) {
    assertThat(rule.permits(true, true, true)).isFalse();
    assertThat(rule.permits(false, false, false)).isFalse();
    assertThat(rule.permits(false, true, false)).isEqualTo(byAnswers);
    assertThat(rule.permits(false, false, true)).isEqualTo(byListening);
  }
}
