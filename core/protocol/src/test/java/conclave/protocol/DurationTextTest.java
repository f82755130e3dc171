package conclave.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationTextTest {
  @ParameterizedTest
  @CsvSource({
    "1h30m,PT90M",
    "1.5s,PT1.5S",
    "10 s,PT10S",
    "7d,P7D",
    "2µs3us4ns,PT0.000005004S",
    "999999999999h,PT999999999999H"
  })
  void readsTheSpellingsOfAllFlagsAndSettings(String text, Duration expected) {
    assertThat(DurationText.parse(text, null)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "5", "-5s", "1M", "5s and", "99999999999999999999h"})
  void refusesOtherTexts(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> DurationText.parse(text, null));
  }
}
