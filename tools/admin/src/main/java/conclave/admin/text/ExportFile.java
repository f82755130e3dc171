package conclave.admin.text;

import conclave.admin.memory.Memory;
import conclave.http.TextFiles;
import conclave.report.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads an export of znodes or keys: a JSON object with a {@code format} and one long array. */
public final class ExportFile {
  /** The file, its array, an item, its ACL, and an entry of that. */
  private static final int DEPTH = 5;

  private ExportFile() {}

  /**
   * Passes on the items of the array as they arrive, and returns the other members.
   *
   * @throws IllegalArgumentException with a clause that says why the file is not valid
   */
  public static Map<?, ?> read(
      InputStream file,
      String format,
      String array,
      Memory memory,
      Consumer<@Nullable Object> items)
      throws IOException {
    Map<String, @Nullable Object> head = new HashMap<>();
    try {
      Json.stream(
          TextFiles.reader(file),
          DEPTH,
          array,
          head,
          item -> {
            // Another format may have other items. A file may also name its format last.
            requireFormat(format, head.getOrDefault("format", format));
            items.accept(item);
          },
          memory::reserve);
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    requireFormat(format, head.get("format"));
    if (!(head.get(array) instanceof List)) {
      throw new IllegalArgumentException("it has no array \"" + array + "\"");
    }
    return head;
  }

  private static void requireFormat(String format, @Nullable Object given) {
    if (!format.equals(given)) {
      throw new IllegalArgumentException("its \"format\" is not \"" + format + "\"");
    }
  }
}
