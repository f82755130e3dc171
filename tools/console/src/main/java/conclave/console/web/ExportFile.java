package conclave.console.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.http.Page;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Collects the lines of an export. It is never too large to be imported. */
public final class ExportFile {
  /** The memory of a line beside its bytes. */
  private static final int LINE_BYTES = 24;

  private final CallMemory memory;
  private final List<byte[]> lines = new ArrayList<>();
  private int bytes;

  public ExportFile(CallMemory memory) {
    this.memory = memory;
  }

  public void add(String line) {
    append(line + "\n");
  }

  /** Appends text that encodes so many bytes of names and data. */
  public void append(long dataBytes, Supplier<String> text) {
    try (CallMemory encoding = memory.part()) {
      encoding.reserve(CallMemory.JSON_COPIES * dataBytes);
      append(text.get());
    }
  }

  private void append(String text) {
    byte[] encoded = text.getBytes(UTF_8);
    bytes += encoded.length;
    if (bytes > Limits.BODY_BYTES) {
      throw Kind.TOO_LARGE.because(
          "An export may have "
              + Limits.BODY_BYTES
              + " bytes. Export a part, or use the command line.");
    }
    memory.reserve((long) LINE_BYTES + encoded.length);
    lines.add(encoded);
  }

  public Page finish() {
    memory.reserve(bytes);
    ByteBuffer file = ByteBuffer.allocate(bytes);
    lines.forEach(file::put);
    return Replies.download(Replies.JSON, file.array());
  }
}
