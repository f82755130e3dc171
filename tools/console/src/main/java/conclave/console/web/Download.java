package conclave.console.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.http.Page;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Collects the text of an export. It is never too large to be imported. */
public final class Download {
  /** The memory of a part beside its bytes. */
  private static final int PART_BYTES = 24;

  private final CallMemory memory;
  private final List<byte[]> parts = new ArrayList<>();
  private int bytes;

  public Download(CallMemory memory) {
    this.memory = memory;
  }

  public static Problem tooLarge() {
    return Kind.TOO_LARGE.because(
        "An export may have "
            + Limits.BODY_BYTES
            + " bytes. Export a part, or use the command line.");
  }

  /** Appends text that encodes so many bytes of names and data. */
  public void append(long dataBytes, Supplier<String> text) {
    try (CallMemory encoding = memory.part()) {
      encoding.reserve(CallMemory.JSON_COPIES * dataBytes);
      byte[] part = text.get().getBytes(UTF_8);
      bytes += part.length;
      if (bytes > Limits.BODY_BYTES) {
        throw tooLarge();
      }
      memory.reserve((long) PART_BYTES + part.length);
      parts.add(part);
    }
  }

  public Page finish() {
    memory.reserve(bytes);
    ByteBuffer file = ByteBuffer.allocate(bytes);
    parts.forEach(file::put);
    return Replies.download(Replies.JSON, file.array());
  }
}
