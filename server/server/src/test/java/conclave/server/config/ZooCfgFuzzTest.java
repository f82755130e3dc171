package conclave.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.statistics.Statistics;

/** Any text is either parsed or refused with a reason. */
class ZooCfgFuzzTest {

  private static final List<String> KEYS =
      Stream.concat(
              OptionTableTest.rows().map(OptionTableTest.Row::key),
              Stream.of(
                  "server.1",
                  "server.2",
                  "group.1",
                  "weight.1",
                  "dataDir",
                  "clientPort",
                  "dynamicConfigFile",
                  "group",
                  "server."))
          .distinct()
          .toList();

  @Property(tries = 300)
  @Tag("full")
  void arbitraryTextIsParsedOrRefused(@ForAll("texts") String text) {
    Statistics.label("parsed")
        .collect(parse(text, Map.of()))
        .coverage(share -> share.check(true).percentage(percent -> percent > 10 && percent < 90));
  }

  @Property(tries = 3000)
  void arbitraryValuesAreParsedOrRefused(@ForAll("settings") List<String> lines) {
    parse("dataDir=/d\nclientPort=1\n" + String.join("\n", lines) + "\n", Map.of());
  }

  @Property
  void arbitraryPropertiesAreParsedOrRefused(
      @ForAll("keys") String key, @ForAll("values") String value) {
    parse("dataDir=/d\nclientPort=1\n", Map.of("zookeeper." + key, value, key, value));
  }

  /** Returns whether the text was accepted. */
  private static boolean parse(String text, Map<String, String> properties) {
    try {
      ServerConfig config = ZooCfg.parse(text, properties);
      assertThat(config.ports().client() == null && config.ports().secureClient() == null)
          .isFalse();
      return true;
    } catch (ConfigException e) {
      assertThat(e.problems()).isNotEmpty().allSatisfy(problem -> assertThat(problem).isNotBlank());
      return false;
    }
  }

  /** A valid file in which noise replaces a few characters, or the whole rest. */
  @Provide
  Arbitrary<String> texts() {
    String text =
        "dataDir=/d\nclientPort=2181\n# A comment\ntickTime = 2000\nmaxClientCnxns: 60\n4lw.commands.whitelist=srvr, \\\n  ruok\n";
    Arbitrary<String> noises =
        Arbitraries.oneOf(
            Arbitraries.strings(),
            Arbitraries.strings().withChars("019u=:#!\\ \r\n").ofMinLength(1).ofMaxLength(3));
    return Combinators.combine(
            Arbitraries.integers().between(0, text.length()),
            noises,
            Arbitraries.of(0, 1, 2, text.length()))
        .as((at, noise, removed) ->
            text.substring(0, at) + noise + text.substring(Math.min(at + removed, text.length())));
  }

  @Provide
  Arbitrary<String> keys() {
    return Arbitraries.of(KEYS);
  }

  @Provide
  Arbitrary<String> values() {
    return Arbitraries.oneOf(
        Arbitraries.strings(),
        Arbitraries.strings().withChars("0123456789abc.:;|[]-+,/ ").ofMaxLength(12),
        Arbitraries.longs().map(String::valueOf),
        Arbitraries.of(
            "true", "false", "yes", "no", "a:1:2", "a:1:2:observer;3", "[::1]:1:2", "1:2", ""));
  }

  @Provide
  Arbitrary<List<String>> settings() {
    return Combinators.combine(keys(), values())
        .as((key, value) -> key + "=" + value)
        .list()
        .ofMaxSize(6);
  }
}
