package conclave.admin.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class KeyTextTest {
  @Property(tries = 300)
  void everyKeyIsReadBack(@ForAll byte[] key) {
    assertThat(KeyText.parse(KeyText.of(key))).isEqualTo(key);
  }

  @Test
  void textStaysReadableAndEscapesAreEscaped() {
    assertThat(KeyText.of("/ä😀\\x41\n".getBytes(UTF_8))).isEqualTo("/ä😀\\x5cx41\\x0a");
  }

  @Test
  void aPrefixMayEndWithTheHighestByte() {
    assertThat(KeyText.prefix("a\\xff").end()).containsExactly('b');
    assertThat(KeyText.prefix("\\xff").end()).containsExactly(0);
  }
}
