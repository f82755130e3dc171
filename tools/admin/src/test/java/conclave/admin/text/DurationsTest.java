package conclave.admin.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {
  @ParameterizedTest
  @CsvSource({
    "500ms, PT0.5S",
    "1.5s, PT1.5S",
    "' 1h 30 min ', PT1H30M",
    "1h30m, PT1H30M",
    "2 Weeks, P14D",
    "7d, P7D",
    "5, PT5S",
    ".25, PT0.25S",
    "0.0006, PT0.001S",
    "1e3, PT1000S",
    "-1, PT-1S"
  })
  void aBareNumberHasTheGivenUnit(String typed, Duration expected) {
    assertThat(Durations.parse(typed, Duration.ofSeconds(1))).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "5", "s", "-5s", "1h30", "3 months", "5s!", "99999999999999999w"})
  void malformedDurationsAreRefused(String typed) {
    assertThatThrownBy(() -> Durations.parse(typed, null))
        .isInstanceOf(InvalidTextException.class)
        .hasMessageContaining("\"" + typed + "\"");
  }

  @Test
  void aRetentionMustNotBeMistakenForMonths() {
    assertThat(Durations.parseRetention("3min")).hasMinutes(3);
    assertThat(Durations.parseRetention("1h30m")).hasMinutes(90);
    assertThatThrownBy(() -> Durations.parseRetention("1.5M")).hasMessageContaining("months");
  }
}
