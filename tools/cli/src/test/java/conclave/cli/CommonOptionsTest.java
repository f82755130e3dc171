package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.CommandTable.Trait;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/** Commands of one kind have the same options. */
class CommonOptionsTest {
  private static final List<String> FOR_CONNECTIONS =
      List.of(
          "--server",
          "-S",
          "--cacert",
          "--cert",
          "--cert-key",
          "--auth",
          "--auth-file",
          "--jaas",
          "--profile");

  private static final Map<String, CommandSpec> COMMANDS = CommandTable.actual();

  @Test
  void everyCommandIsInTheTable() {
    assertThat(COMMANDS.keySet()).containsExactlyInAnyOrderElementsOf(CommandTable.ROWS.keySet());
  }

  @Test
  @Tag("full")
  void eachTraitBringsItsOptions() {
    SoftAssertions softly = new SoftAssertions();
    COMMANDS.forEach((name, spec) -> {
      Set<Trait> traits = CommandTable.ROWS.getOrDefault(name, Set.of());
      var options = softly.assertThat(spec.optionsMap().keySet()).as(name);
      if (traits.contains(Trait.CONNECTS)) {
        options.containsAll(FOR_CONNECTIONS);
      } else {
        options.doesNotContain("--server");
      }
      if (traits.contains(Trait.REPORTS)) {
        options.contains("--json");
      }
      if (traits.contains(Trait.DESTROYS)) {
        options.contains("--dry-run");
      }
    });
    softly.assertAll();
  }

  @Test
  void noDurationIsOnlyANumber() {
    Stream<String> numbers =
        COMMANDS.values().stream()
            .flatMap(spec -> spec.options().stream())
            .filter(option -> option.paramLabel().matches("MS|SECONDS|MINUTES|HOURS"))
            .map(option -> option.command().qualifiedName() + " " + option.longestName());
    assertThat(numbers).isEmpty();
  }
}
