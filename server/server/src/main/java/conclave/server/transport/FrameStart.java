package conclave.server.transport;

import conclave.protocol.BigEndian;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.server.activity.Names;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * What the first bytes of a request say about it.
 *
 * @param path of its first operation; empty if it has none, or if that hasn't arrived
 */
record FrameStart(OpCode op, String path) {
  /** Returns null if the bytes don't begin a request. */
  static @Nullable FrameStart read(byte[] bytes, int offset, int end) {
    OpCode op =
        end - offset < 2 * Integer.BYTES
            ? null
            : OpCode.of(BigEndian.getInt(bytes, offset + Integer.BYTES));
    if (op == null) {
      return null;
    }
    // Each part of a multi begins with a type, a flag and an error.
    boolean isMulti = op == OpCode.MULTI || op == OpCode.MULTI_READ;
    int at = offset + 3 * Integer.BYTES + (isMulti ? 2 * Integer.BYTES + 1 : 0);
    boolean hasPath = at <= end && op != OpCode.AUTH && op != OpCode.SASL;
    int length = hasPath ? BigEndian.getInt(bytes, at - Integer.BYTES) : 0;
    String path =
        length > 0 && length <= end - at
            ? new String(bytes, at, length, StandardCharsets.UTF_8)
            : "";
    return new FrameStart(op, Paths.isValid(path) ? Names.shortened(path) : "");
  }
}
