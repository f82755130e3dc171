package conclave.console.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.http.Page;
import conclave.recipes.json.Json;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Collects an export, with one item on each line. It is never too large to be imported. */
public final class ExportFile {
  private static final byte[] END = "\n]}\n".getBytes(UTF_8);

  /** The memory of a line beside its bytes. */
  private static final int LINE_BYTES = 24;

  /** What an import does with a znode or key that exists. */
  public enum Existing {
    FAIL,
    SKIP,
    OVERWRITE
  }

  private final CallMemory memory;
  private final List<byte[]> lines = new ArrayList<>();
  private int bytes = END.length;
  private String separator = "\n";

  /**
   * @param items the name of the array
   */
  public ExportFile(String format, String path, String items, CallMemory memory) {
    this.memory = memory;
    append(
        "{\"format\":\"%s\",\"path\":%s,\"%s\":["
            .formatted(format, Json.line(path), items)
            .getBytes(UTF_8));
  }

  public static Problem tooLarge() {
    return Kind.TOO_LARGE.because(
        "An export may have "
            + Limits.BODY_BYTES
            + " bytes. Export a part, or use the command line.");
  }

  /** Adds an item with so many bytes of name and data. */
  public void add(long itemBytes, Supplier<Object> item) {
    try (CallMemory encoding = memory.part()) {
      encoding.reserve(CallMemory.JSON_COPIES * itemBytes);
      append((separator + Json.line(item.get())).getBytes(UTF_8));
    }
    separator = ",\n";
  }

  private void append(byte[] line) {
    bytes += line.length;
    if (bytes > Limits.BODY_BYTES) {
      throw tooLarge();
    }
    memory.reserve((long) LINE_BYTES + line.length);
    lines.add(line);
  }

  public Page finish() {
    memory.reserve(bytes);
    ByteBuffer file = ByteBuffer.allocate(bytes);
    lines.forEach(file::put);
    return Replies.download(Replies.JSON, file.put(END).array());
  }
}
