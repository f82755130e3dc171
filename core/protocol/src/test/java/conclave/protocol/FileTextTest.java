package conclave.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileTextTest {
  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void byteOrderMarkSelectsTheEncodingAndIsRemoved(String encoding) throws Exception {
    String text = "gr\u00fc\u00df \ud83d\ude00\r\n\ufeff";
    assertThat(FileText.decode(("\ufeff" + text).getBytes(encoding))).isEqualTo(text);
    assertThat(FileText.decode("\ufeff".getBytes(encoding))).isEmpty();
  }

  @Test
  void otherEncodingIsRefusedWithItsLine() {
    byte[] latin = "a\nb\ncaf\u00e9".getBytes(StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> FileText.decode(latin))
        .hasMessage("line 3 is not UTF-8; save the file as UTF-8");
  }

  @Test
  void invisibleCharactersOutsideOfCommentsAreNamed() {
    assertThat(FileText.lineWithInvisible(" # a\u00a0b\r\n\u00e0 \t\u65e5\n")).isNull();
    assertThat(FileText.lineWithInvisible("# a\u00a0b\r\nkey:\u00a0value"))
        .isEqualTo("line 2 contains a no-break space (U+00A0); retype it");
    assertThat(FileText.invisibleIn("a\u200bb")).isEqualTo("an invisible character (U+200B)");
  }
}
