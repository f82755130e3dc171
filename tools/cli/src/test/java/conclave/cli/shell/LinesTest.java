package conclave.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.cli.common.CommandFailure;
import conclave.cli.shell.servers.EnsembleText;
import conclave.cli.shell.session.LineSplitter;
import conclave.cli.shell.session.Mistake;
import conclave.cli.shell.terminal.Style;
import conclave.server.config.Guess;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Tests splitting of lines, parsing of arguments, and suggestions. */
class LinesTest {
  @Test
  void wordsAreSplitAsInZkCli() throws CommandFailure {
    assertThat(LineSplitter.of("  set /a  {\"x\":1}\t-v 3 "))
        .containsExactly("set", "/a", "{\"x\":1}", "-v", "3");
    assertThat(LineSplitter.of("set /a 'it is \"so\"' \"it's\""))
        .containsExactly("set", "/a", "it is \"so\"", "it's");
    assertThat(LineSplitter.of("set /it's back\\slash"))
        .containsExactly("set", "/it's", "back\\slash");
    assertThat(LineSplitter.of("create /a ''")).containsExactly("create", "/a", "");
    assertThatThrownBy(() -> LineSplitter.of("get \"/a")).isInstanceOf(CommandFailure.class);
  }

  private static ParseResult parsed(String name, String... arguments) {
    return Commands.all("1.2.3", variable -> null).find(name).parseArgs(arguments);
  }

  @Test
  void optionsCanBeCombinedAndPlacedAnywhere() {
    ParseResult ls = parsed("ls", "-sR", "/a", "-w", "-w");
    assertThat(List.of("-s", "-R", "-w")).allMatch(option -> ls.matchedOptionValue(option, false));
    assertThat(ls.matchedPositionalValue(0, "")).isEqualTo("/a");
    assertThat(parsed("find", "--name", "-x*", "/a").matchedOptionValue("-name", ""))
        .isEqualTo("-x*");
  }

  @Test
  void negativeNumbersAndWordsAfterTwoDashesAreArguments() {
    ParseResult set = parsed("set", "/a", "-5", "-v", "-1");
    assertThat(set.matchedPositionalValue(1, "")).isEqualTo("-5");
    assertThat(set.matchedOptionValue("-v", 0)).isEqualTo(-1);
    set = parsed("set", "/a", "--", "-s");
    assertThat(set.matchedPositionalValue(1, "")).isEqualTo("-s");
    assertThat(set.hasMatchedOption("-s")).isFalse();
    set = parsed("set", "/a", "@/etc/hostname");
    assertThat(set.matchedPositionalValue(1, "")).isEqualTo("@/etc/hostname");
  }

  @ParameterizedTest
  @CsvSource({
    "get, '', too few arguments",
    "get, /a /b, too many arguments; put text with spaces in quotes",
    "get, /a -q, unknown option -q",
    "set, /a x -v, -v needs a value",
    "set, /a x -v new, '-v must be a number, not \"new\"'",
    "redo, x, 'NUMBER must be a number, not \"x\"'"
  })
  void wrongArgumentsAreExplained(String command, String words, String mistake) {
    String[] arguments = words.isEmpty() ? new String[0] : words.split(" ");
    assertThatThrownBy(() -> parsed(command, arguments))
        .isInstanceOfSatisfying(
            ParameterException.class, e -> assertThat(Mistake.of(e)).isEqualTo(mistake));
  }

  @Test
  void similarNamesAreSuggested() {
    List<String> names = List.of("create", "delete", "get", "getAcl", "set");
    assertThat(Guess.nearest("craete", names)).isEqualTo("create");
    assertThat(Guess.nearest("GETACL", names)).isEqualTo("getAcl");
    assertThat(Guess.nearest("gte", names)).isEqualTo("get");
    assertThat(Guess.nearest("frobnicate", names)).isNull();
    assertThat(Guess.nearest("x", List.of("y"))).isNull();
    assertThat(Guess.distance("kitten", "sitting")).isEqualTo(3);
    assertThat(Guess.distance("ab", "ba")).isEqualTo(1);
  }

  @Test
  void coloursNeedATerminalThatSupportsThem() {
    assertThat(Style.of(true, null, "xterm").error("x")).isEqualTo("\u001b[31mx\u001b[0m");
    assertThat(Style.of(true, "", "xterm").on()).isTrue();
    assertThat(Style.of(true, "1", "xterm").error("x")).isEqualTo("x");
    assertThat(Style.of(false, null, "xterm").on()).isFalse();
    assertThat(Style.of(true, null, "dumb").on()).isFalse();
  }

  @Test
  void configurationsAreConvertedToConnectionStrings() {
    String config =
        "server.1=zk1:2888:3888:participant;0.0.0.0:2181\n"
            + "server.2=zk2:2888:3888:participant;zk2:2182\n"
            + "server.3=zk3:2888:3888:observer;2183\n"
            + "version=100000003";
    assertThat(EnsembleText.connectString(config))
        .isEqualTo("100000003 0.0.0.0:2181,zk2:2182,0.0.0.0:2183");
    assertThat(EnsembleText.members("# x\nserver.1=a:1:2;3\n\nserver.2=b:1:2;3\ntickTime=2000\n"))
        .isEqualTo("server.1=a:1:2;3,server.2=b:1:2;3");
  }
}
