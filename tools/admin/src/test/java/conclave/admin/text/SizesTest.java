package conclave.admin.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SizesTest {
  @ParameterizedTest
  @CsvSource({
    "3, 3145728",
    "-1, -1048576",
    "512B, 512",
    "4k, 4096",
    "1.5 KiB, 1536",
    "2Gi, 2147483648",
    "10MB, 10000000",
    "1t, 1099511627776"
  })
  void aBareNumberHasTheGivenUnit(String typed, long bytes) {
    assertThat(Sizes.parse(typed, 1 << 20)).isEqualTo(bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "k", "1.5", "-1k", "5 apples", "1ib", "99999999999t"})
  void malformedSizesAreRefused(String typed) {
    assertThatThrownBy(() -> Sizes.parse(typed, 1))
        .isInstanceOf(InvalidTextException.class)
        .hasMessageContaining("\"" + typed + "\"");
  }

  @Test
  void sizesArePrintedWithBinaryUnits() {
    assertThat(Sizes.text(1023)).isEqualTo("1023 B");
    assertThat(Sizes.text(1536)).isEqualTo("1.5 KiB");
  }
}
