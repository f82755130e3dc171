package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;

/** The result of a {@link Task}. */
public sealed interface TaskResult {

  /** A worker has completed the task. */
  record Done(byte[] data) implements TaskResult {}

  /** The task has failed: its worker says why, or all attempts are used up. */
  record Failed(String reason) implements TaskResult {}

  private static byte[] join(String head, byte[] body) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(head.getBytes(UTF_8));
    out.write('\n');
    out.writeBytes(body);
    return out.toByteArray();
  }

  default byte[] toData() {
    if (this instanceof Done done) {
      return join("done", done.data());
    }
    return join("failed", ((Failed) this).reason().getBytes(UTF_8));
  }

  /**
   * Parses the result of {@link #toData}. Throws an {@link IllegalArgumentException} for other
   * data.
   */
  static TaskResult parse(byte[] data) {
    String text = new String(data, UTF_8);
    if (text.startsWith("done\n")) {
      return new Done(java.util.Arrays.copyOfRange(data, "done\n".length(), data.length));
    }
    if (text.startsWith("failed\n")) {
      return new Failed(text.substring("failed\n".length()));
    }
    throw new IllegalArgumentException("\"" + text + "\" is not a task result");
  }
}
