package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.testkit.ConclaveExtension;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What works with one command works with the others. */
@Timeout(300)
class CommonSpellingsTest {
  @RegisterExtension static final ConclaveExtension SERVER = new ConclaveExtension();

  @RegisterExtension final Captured captured = new Captured();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "status --server HOSTS",
        "status HOSTS --timeout 20s",
        "get -S HOSTS /",
        "get --server HOSTS --timeout 20s --wait 1m /",
        "shell HOSTS --timeout 20s ls /",
        "lock --server HOSTS --session-timeout 20s --connect-within 1m /lock true"
      })
  void theSpellingIsAccepted(String line) {
    assertThat(Main.execute(line.replace("HOSTS", SERVER.connectString()).split(" ")))
        .as(captured::err)
        .isZero();
  }

  @Test
  void theFirstExamplesOfTheHelpWorkOnANewServer() {
    Main.execute("--help");
    List<String> examples =
        captured.out().lines().filter(line -> line.matches(" +conclave (create|get) .*")).toList();
    assertThat(examples).hasSize(2);
    for (String example : examples) {
      List<String> words =
          new ArrayList<>(List.of(example.replaceFirst("#.*", "").strip().split(" +")));
      words.remove("conclave");
      words.addAll(1, List.of("--server", SERVER.connectString()));
      assertThat(Main.execute(words.toArray(String[]::new))).as(captured::err).isZero();
    }
  }

  @Test
  void helpExplainsASubcommand() {
    assertThat(Main.execute("help", "backup", "follow")).isZero();
    assertThat(captured.out()).contains("Usage: conclave backup follow");
  }
}
