package conclave.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class OneCommandTest {
  @ParameterizedTest
  @ValueSource(strings = {"/", "/a//", "/ä=${user.name}", "/a -S h:1,i:2/root", "--server h /a"})
  void aPlainGetIsReadAsByTheParser(String arguments) {
    CommandLine parser = new CommandLine(OneCommand.of("get"));
    parser.parseArgs(arguments.split(" "));

    assertThat(OneCommand.getWithoutParser(arguments.split(" ")))
        .usingRecursiveComparison()
        .ignoringFields("spec", "commands")
        .isEqualTo(parser.getCommand());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"a", "/a /b", "-s /a", "/a -S", "-S /a", "/a -S --json", "-S h -S i /a", "-- /a"})
  void otherArgumentsAreLeftToTheParser(String arguments) {
    assertThat(OneCommand.getWithoutParser(arguments.split(" "))).isNull();
  }
}
