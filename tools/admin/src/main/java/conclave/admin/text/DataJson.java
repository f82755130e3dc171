package conclave.admin.text;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The data of a znode or key as an inline member of a JSON object: {@code data} if it is text or
 * missing, else {@code dataBase64}.
 */
public sealed interface DataJson {
  /** Data that is text, or null. */
  record Text(@Nullable String data) implements DataJson {}

  /** Any other data. */
  record Binary(byte[] dataBase64) implements DataJson {}

  static DataJson of(byte @Nullable [] data) {
    String text = data == null ? null : text(data);
    return data != null && text == null ? new Binary(data) : new Text(text);
  }

  /** Decodes the data as UTF-8 text; returns null if it is not valid text. */
  static @Nullable String text(byte[] data) {
    for (byte each : data) {
      if (each >= 0 && each < ' ' && each != '\t' && each != '\r' && each != '\n' || each == 0x7f) {
        return null;
      }
    }
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(data)).toString();
    } catch (CharacterCodingException noText) {
      return null;
    }
  }

  /** Encodes a text as UTF-8; returns null if it has half a surrogate pair. */
  static byte @Nullable [] bytes(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return new String(bytes, StandardCharsets.UTF_8).equals(text) ? bytes : null;
  }
}
