package conclave.admin.text;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The data of a znode or key as a member of a JSON object. */
public final class DataJson {
  private DataJson() {}

  /** Decodes the data as UTF-8 text; returns null if it is not valid text. */
  public static @Nullable String text(byte[] data) {
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(data)).toString();
      return text.chars().anyMatch(c -> c < ' ' && "\t\r\n".indexOf(c) < 0 || c == 0x7f)
          ? null
          : text;
    } catch (CharacterCodingException noText) {
      return null;
    }
  }

  /**
   * Adds data to a JSON object: as {@code data} if it is text, else as {@code dataBase64}. Without
   * data, {@code data} is null.
   */
  public static void put(Map<String, @Nullable Object> object, byte @Nullable [] data) {
    String text = data == null ? null : text(data);
    if (data != null && text == null) {
      object.put("dataBase64", Base64.getEncoder().encodeToString(data));
    } else {
      object.put("data", text);
    }
  }
}
