package conclave.keyspace;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes any key as text: as UTF-8, with {@code \xNN} for a backslash, a control character or a
 * byte that isn't UTF-8.
 */
public final class KeyEscapes {
  private static final Pattern ESCAPE = Pattern.compile("\\\\x(\\p{XDigit}{2})");

  private KeyEscapes() {}

  public static String escape(byte[] key) {
    StringBuilder text = new StringBuilder();
    ByteBuffer in = ByteBuffer.wrap(key);
    CharBuffer valid = CharBuffer.allocate(key.length);
    CharsetDecoder decoder = UTF_8.newDecoder();
    while (in.hasRemaining()) {
      decoder.reset().decode(in, valid.clear(), true);
      valid
          .flip()
          .chars()
          .forEach(c ->
              text.append(c < ' ' || c == '\\' || c == 0x7f ? hex(c) : String.valueOf((char) c)));
      if (in.hasRemaining()) {
        text.append(hex(in.get()));
      }
    }
    return text.toString();
  }

  private static String hex(int oneByte) {
    return "\\x" + HexFormat.of().toHexDigits((byte) oneByte);
  }

  public static byte[] parse(String text) {
    // Escapes are longer than their bytes.
    ByteBuffer key = ByteBuffer.allocate(text.getBytes(UTF_8).length);
    Matcher escape = ESCAPE.matcher(text);
    int from = 0;
    while (escape.find()) {
      key.put(text.substring(from, escape.start()).getBytes(UTF_8));
      key.put((byte) Integer.parseInt(escape.group(1), 16));
      from = escape.end();
    }
    key.put(text.substring(from).getBytes(UTF_8));
    return Arrays.copyOf(key.array(), key.position());
  }
}
