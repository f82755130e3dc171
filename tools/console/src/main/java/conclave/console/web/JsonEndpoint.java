package conclave.console.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.connection.HttpEndpoint;
import conclave.recipes.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.stream.IntStream;

/** Reads the JSON of an AdminServer within the memory of a call. Requests block. */
public record JsonEndpoint(HttpEndpoint port) {
  private static final int MOST_BYTES = 32 << 20;
  private static final int CHUNK_BYTES = 8 << 10;

  /** An answer is in a growing buffer, in a string, and in the parsed values. */
  private static final int COPIES = 4;

  /** The objects of a parsed value, which a comma or a brace announces. */
  private static final int VALUE_BYTES = 120;

  /** A status, and a body that is empty if there was none. */
  public record Answer(int status, Fields json) {}

  public Answer get(String path, int timeoutMs, CallMemory memory) throws IOException {
    try (HttpEndpoint.Response response = port.get(path, timeoutMs)) {
      String body = text(response.body(), memory);
      try {
        return new Answer(
            response.status(), body.isEmpty() ? Fields.NONE : new Fields(Json.parseObject(body)));
      } catch (IllegalArgumentException e) {
        throw new IOException(port + " answered " + response.status() + " without JSON", e);
      }
    }
  }

  private String text(InputStream in, CallMemory memory) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    byte[] chunk = new byte[CHUNK_BYTES];
    for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
      if (body.size() + length >= MOST_BYTES) {
        throw new IOException("the answer of " + port + " exceeds " + MOST_BYTES + " bytes");
      }
      long values =
          IntStream.range(0, length).filter(i -> chunk[i] == ',' || chunk[i] == '{').count();
      memory.reserve((long) COPIES * length + VALUE_BYTES * values);
      body.write(chunk, 0, length);
    }
    return body.toString(UTF_8);
  }
}
