package conclave.cli.log;

import conclave.server.admin.LogQueue;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.Arrays;

/**
 * A standard stream behind a {@link LogQueue}. Logback's console appenders have their own queues,
 * so their bytes pass directly, and without the lock that {@code println} takes.
 */
final class QueuedStream extends PrintStream {
  private final PrintStream target;
  private final LogQueue queue = new LogQueue();

  QueuedStream(PrintStream target) {
    super(OutputStream.nullOutputStream(), false, Charset.defaultCharset());
    this.target = target;
  }

  @Override
  public void write(int oneByte) {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    if (LogQueue.isWriter()) {
      target.write(bytes, offset, length);
      target.flush();
    } else {
      byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
      queue.add(length, false, () -> write(copy, 0, length));
    }
  }
}
