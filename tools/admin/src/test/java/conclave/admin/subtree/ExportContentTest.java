package conclave.admin.subtree;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.admin.memory.Memory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ExportContentTest {
  /** As from {@code jq -S}, but with the array first. */
  private static String indented(int znodes) {
    return IntStream.range(0, znodes)
        .mapToObj(i -> "    {\n      \"data\": \"東\",\n      \"path\": \"/n" + i + "\"\n    }")
        .collect(
            Collectors.joining(
                ",\n",
                "{\n  \"znodes\": [\n",
                "\n  ],\n  \"format\": \"conclave-export-1\",\n  \"path\": \"/top\"\n}\n"));
  }

  @Test
  void layoutOrderAndEncodingDoNotMatter() throws IOException {
    InputStream file = new ByteArrayInputStream(indented(3).replace("\n", "\r\n").getBytes(UTF_16));
    try (ExportContent content = ExportContent.read(file, Memory.UNLIMITED)) {
      assertThat(content.top()).isEqualTo("/top");
      assertThat(content.znodes())
          .extracting(each -> each.path() + new String(each.data(), UTF_8))
          .containsExactly("/n0東", "/n1東", "/n2東");
    }
  }

  @Test
  void syntaxErrorIsReportedWithoutReadingTheRest() {
    byte[] bytes =
        indented(20_000).replace("\"path\": \"/n1\"", "\"path\" \"/n1\"").getBytes(UTF_8);
    ByteArrayInputStream file = new ByteArrayInputStream(bytes);
    assertThatThrownBy(() -> ExportContent.read(file, Memory.UNLIMITED))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("line 9, column 14: ");
    assertThat(file.available()).isGreaterThan(bytes.length * 9 / 10);
  }

  @Test
  void lineWithoutItsEndDoesNotTakeInTheLaterOnes() {
    String line = "{\"path\":\"/a\",\"acl\":[{\"scheme\":\"world\",\"id\":\"anyone\",\"perms\":31}";
    assertThatThrownBy(
            () -> read("{\"znodes\":[\n" + line + (",\n" + line + "]}").repeat(1_000) + "]}"))
        .hasMessageStartingWith("line 3, ");
  }

  @Test
  void laterFormatIsNamedRatherThanItsMembers() {
    assertThatThrownBy(() ->
            read("{\"format\":\"conclave-export-2\",\"znodes\":[{\"path\":\"/\",\"new\":1}]}"))
        .hasMessage("its \"format\" is not \"conclave-export-1\"");
  }

  private static void read(String text) throws IOException {
    ExportContent.read(new ByteArrayInputStream(text.getBytes(UTF_8)), Memory.UNLIMITED).close();
  }
}
