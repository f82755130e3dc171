package conclave.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

class StandardOutputTest {
  private static final String HOSTILE = "a\u001b]0;title\u0007\u009b2J\u202eb\rc";

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  @Test
  void controlCharactersAreEscapedOnATerminal() {
    PrintStream out = StandardOutput.on(bytes, true, false);
    out.println(HOSTILE);
    out.flush();
    assertThat(bytes.toString(UTF_8))
        .isEqualTo("a\\u001b]0;title\\u0007\\u009b2J\\u202eb\\u000dc\n");
  }

  @Test
  void printableTextIsUnchangedOnATerminal() {
    PrintStream out = StandardOutput.on(bytes, true, false);
    String text = "grüße\t世界 \ud83d\ude00\r\nnext\n";
    // Write single bytes, because a character may arrive in parts.
    for (byte b : text.getBytes(UTF_8)) {
      out.write(b);
    }
    out.print("no newline");
    out.flush();
    assertThat(bytes.toString(UTF_8)).isEqualTo(text + "no newline");
  }

  @Test
  void pipeGetsUnchangedBytes() {
    PrintStream out = StandardOutput.on(bytes, false, false);
    out.print(HOSTILE);
    out.write(0xff);
    out.flush();
    byte[] written = bytes.toByteArray();
    assertThat(written).startsWith(HOSTILE.getBytes(UTF_8)).endsWith(0xff);
  }
}
