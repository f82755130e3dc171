package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SequenceNumberTest {
  private static final List<String> ACROSS_THE_ROLL_OVER =
      List.of("x-2147483646", "x-2147483647", "x--2147483648", "x--2147483647");

  @Test
  void numbersStayInOrderAcrossOverflow() {
    List<String> mixed =
        List.of(
            ACROSS_THE_ROLL_OVER.get(2),
            ACROSS_THE_ROLL_OVER.get(0),
            ACROSS_THE_ROLL_OVER.get(3),
            ACROSS_THE_ROLL_OVER.get(1));
    assertThat(SequenceNumber.sort(mixed, name -> SequenceNumber.of(name, "x-")))
        .isEqualTo(ACROSS_THE_ROLL_OVER);
    assertThat(mixed.stream().sorted(SequenceNumber.order("x-"))).isEqualTo(ACROSS_THE_ROLL_OVER);
    assertThat(List.of("x--000000001", "x-0000000000"))
        .isSortedAccordingTo(SequenceNumber.order("x-"));
  }

  @Test
  void namesWithoutANumberAreRecognised() {
    assertThat(List.of("x-0000000001", "x--2147483648", "x--000000001"))
        .allMatch(name -> SequenceNumber.isNumbered(name, "x-"));
    assertThat(List.of("x-", "x-y", "y-0000000001", "x-2147483648"))
        .noneMatch(name -> SequenceNumber.isNumbered(name, "x-"));
  }
}
