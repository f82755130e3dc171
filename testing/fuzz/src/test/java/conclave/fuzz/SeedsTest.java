package conclave.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the targets without Jazzer. A refused seed would keep the fuzzer out of its parser. */
class SeedsTest {
  static Set<String> targets() {
    return Fuzzer.TARGETS.keySet();
  }

  @ParameterizedTest
  @MethodSource("targets")
  void everySeedIsAccepted(String name) throws IOException {
    Target target = Fuzzer.TARGETS.get(name).get();
    List<byte[]> seeds = target.seeds();
    assertThat(seeds).isNotEmpty();
    for (int i = 0; i < seeds.size(); i++) {
      assertThat(target.accepts(seeds.get(i))).as("seed %d", i).isTrue();
    }
  }
}
