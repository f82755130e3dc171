package conclave.report.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonTest {
  private enum Colour {
    DARK_RED
  }

  @SnakeCase
  private record Outer(
      long timeMs,
      @Named("ID") String id,
      Colour colour,
      List<Inner> items,
      @OmitNull @Nullable String remark) {
    private record Inner(boolean isNew, byte[] value, @Nullable Long lastZxid) {}
  }

  private record Wrapper(String firstName, @Inline @Nullable Object rest) {}

  private static <T> T read(String json, Class<T> type) {
    return Json.read(json.replace('\'', '"').getBytes(UTF_8), type);
  }

  @Test
  void recordKeepsItsOrderAndSurvivesTheWayBack() {
    Outer value =
        new Outer(
            5, "x", Colour.DARK_RED, List.of(new Outer.Inner(true, new byte[] {1}, null)), null);
    assertThat(Json.line(value).replace('"', '\''))
        .isEqualTo(
            "{'time_ms':5,'ID':'x','colour':'dark_red','items':[{'is_new':true,'value':'AQ==','last_zxid':null}]}");
    assertThat(Json.read(Json.bytes(value), Outer.class))
        .usingRecursiveComparison()
        .isEqualTo(value);
  }

  @Test
  void inlineMembersStandInTheirParent() {
    assertThat(Json.line(new Wrapper("a", new Wrapper("b", Map.of("c", Duration.ZERO)))))
        .isEqualTo("{\"firstName\":\"b\",\"c\":\"PT0S\"}");
    assertThat(Json.line(new Wrapper("a", null))).isEqualTo("{\"firstName\":\"a\"}");
  }

  @Test
  void answerOfAnotherVersionMayHaveMoreAndFewerMembers() {
    Outer value =
        read(
            "{'later':{'a':[1]},'time_ms':'-9223372036854775808','ID':'','colour':'dark_red'}",
            Outer.class);
    assertThat(value).isEqualTo(new Outer(Long.MIN_VALUE, "", Colour.DARK_RED, List.of(), null));
    assertThat(read("{}", Outer.Inner.class).value()).isEmpty();
  }

  @Test
  void objectWithUnknownNamesIsAMap() {
    assertThat((Object) read("{'a':'b','c':1.5}", Map.class)).isEqualTo(Map.of("a", "b", "c", 1.5));
    assertThatThrownBy(() -> read("[]", Map.class)).isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'colour':'dark_red'}               | line 1, column 21: ID is missing
          {'ID':null,'colour':'dark_red'}     | ID is missing
          {'ID':'x','colour':'dark_red'} {}   | expected the end of the text
          {'ID':'x','items':[{'is_new':true}  | it is incomplete
          {'ID' 'x'}                          | line 1, column 7: expected a colon
          {'ID':secret}                       | this is not valid JSON
          {'ID':'x','colour':'blue'}          | this value is not valid here
          // comment                          | this is not valid JSON
          null                                | it is not a JSON object
          ` `                                 | it is empty
          """)
  void errorNamesItsCause(String json, String message) {
    assertThatThrownBy(() -> read(json, Outer.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void textIsSafeForTerminalsAndKeepsAllCharacters() {
    String text = "/é東\uD83D\uDE00\u001b\u007f\u009b\uD83Dx";
    assertThat(Json.line(text)).isEqualTo("\"/é東\uD83D\uDE00\\u001b\\u007f\\u009b\\ud83dx\"");
    String whole = ("a\uD83D\uDE00\u009b").repeat(10_000);
    assertThat(Json.line(whole)).isEqualTo('"' + whole.replace("\u009b", "\\u009b") + '"');
    assertThat(Json.parse(Json.line(text))).isEqualTo(text);
  }

  @Test
  void prettyTextHasALineForEachItem() {
    assertThat(Json.pretty(new Wrapper("a", Map.of("b", List.of(1, List.of(), Map.of())))))
        .isEqualTo("{\n  \"firstName\": \"a\",\n  \"b\": [\n    1,\n    [],\n    {}\n  ]\n}");
  }

  @Test
  void itemsArriveBeforeALaterErrorIsRead() throws IOException {
    List<Object> items = new ArrayList<>();
    String json = "{\"other\":[0],\"all\":[{\"a\":1},\nnull,[2]],\"last\":3}";
    Map<String, Object> members = new TreeMap<>();
    Json.stream(new StringReader(json), 3, "all", members, items::add, bytes -> {});
    assertThat(Json.line(members)).isEqualTo("{\"all\":[],\"last\":3,\"other\":null}");
    assertThat(items).containsExactly(Map.of("a", 1), null, List.of(2));
    items.clear();
    assertThatThrownBy(() ->
            Json.stream(
                new StringReader(json.replace("null,", "null ")),
                3,
                "all",
                members,
                items::add,
                bytes -> {}))
        .hasMessageStartingWith("line 2, column 6: ");
    assertThat(items).hasSize(2);
  }

  @Test
  void aStreamReservesMemoryForItsLargestItemAndItsMembers() throws IOException {
    String small = "{\"a\":1}";
    long ofOne = reservedBy("{\"all\":[" + small + "]}");
    assertThat(reservedBy("{\"all\":[" + (small + ",").repeat(1_000) + small + "]}"))
        .isEqualTo(ofOne);
    assertThat(reservedBy("{\"all\":[[" + (small + ",").repeat(1_000) + "1]]}"))
        .isGreaterThan(200_000);
    assertThat(reservedBy("{" + "\"a\":1,".repeat(1_000) + "\"all\":[]}")).isGreaterThan(100_000);
    assertThatThrownBy(() -> reservedBy("{\"all\":[[" + "1,".repeat(1_000_000) + "1]]}"))
        .hasMessageEndingWith("expected at most 1000000 values in an item");
  }

  private static long reservedBy(String json) throws IOException {
    AtomicLong bytes = new AtomicLong();
    Json.stream(new StringReader(json), 5, "all", new HashMap<>(), item -> {}, bytes::addAndGet);
    return bytes.get();
  }

  @Test
  void onlyCommasOutsideOfStringsAnnounceValues() {
    assertThat(Json.bytesOfValues("[\"a,\\\",{\\\\\",1]"))
        .isEqualTo(Json.bytesOfValues("[1,1]"))
        .isPositive();
  }
}
