package conclave.admin.subtree;

import conclave.protocol.FileText;
import conclave.protocol.Paths;
import conclave.recipes.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The znodes of a valid export. A file with one znode on each line is read in bounded memory; any
 * other, and a pipe, is parsed as a whole.
 *
 * @param top the path that was exported
 * @param znodes with paths relative to the top
 */
public record ExportContent(String top, SortedZnodes znodes) implements AutoCloseable {
  /**
   * Reads and checks a whole file.
   *
   * @throws IllegalArgumentException with a clause that says why it is not valid
   */
  public static ExportContent read(Path file) throws IOException {
    ExportContent content = null;
    if (Files.isRegularFile(file)) {
      try (BufferedReader lines = Files.newBufferedReader(file)) {
        content = readLines(lines);
      } catch (CharacterCodingException otherEncoding) {
        // FileText knows more encodings, and names the line.
      }
    }
    return content != null
        ? content
        : parse(FileText.decode(Files.readAllBytes(file)), Memory.UNLIMITED);
  }

  /**
   * Parses and checks a text.
   *
   * @throws IllegalArgumentException with a clause that says why it is not valid
   */
  public static ExportContent parse(String text, Memory memory) {
    if (!(Json.parse(text) instanceof Map<?, ?> file)
        || !ExportFormat.NAME.equals(file.get("format"))) {
      throw new IllegalArgumentException("its \"format\" is not \"" + ExportFormat.NAME + "\"");
    }
    if (!(file.get("znodes") instanceof List<?> items)) {
      throw new IllegalArgumentException("it has no \"znodes\"");
    }
    ExportContent content =
        new ExportContent(
            file.get("path") instanceof String path ? path : Paths.ROOT, new SortedZnodes(memory));
    try {
      items.forEach(content::add);
      content.refuseDuplicates();
      return content;
    } catch (RuntimeException e) {
      content.close();
      throw e;
    }
  }

  /** Returns null if the file has another layout. */
  private static @Nullable ExportContent readLines(BufferedReader lines) throws IOException {
    String head = FileText.withoutMark(Objects.requireNonNullElse(lines.readLine(), ""));
    if (!head.endsWith(ExportFormat.END_OF_HEAD) || jsonOrNull(head + ExportFormat.END) == null) {
      return null;
    }
    ExportContent content = parse(head + ExportFormat.END, Memory.UNLIMITED);
    boolean isComplete = false;
    try {
      isComplete = content.addLines(lines);
      return isComplete ? content : null;
    } finally {
      if (!isComplete) {
        content.close();
      }
    }
  }

  private boolean addLines(BufferedReader lines) throws IOException {
    for (boolean hasMore = true; hasMore; ) {
      String line = lines.readLine();
      if (line == null) {
        throw new IllegalArgumentException("it ends after " + znodes.count() + " znodes");
      }
      hasMore = line.endsWith(",");
      Object item = jsonOrNull(hasMore ? line.substring(0, line.length() - 1) : line);
      if (item == null) {
        return false;
      }
      add(item);
    }
    refuseDuplicates();
    return ExportFormat.END.equals(lines.readLine()) && lines.readLine() == null;
  }

  private static @Nullable Object jsonOrNull(String text) {
    try {
      return Json.parse(text);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private void add(@Nullable Object item) {
    znodes.add(ExportFormat.znode(item, znodes.count()));
  }

  private void refuseDuplicates() {
    String previous = "";
    for (Znode znode : znodes) {
      if (znode.path().equals(previous)) {
        throw new IllegalArgumentException("it has " + previous + " twice");
      }
      previous = znode.path();
    }
  }

  @Override
  public void close() {
    znodes.close();
  }
}
