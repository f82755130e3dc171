package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** Replies arrive faster than a client reads them. */
final class SlowReaderTest extends OneServer {
  private static final int TIMEOUT_MS = 3_000;
  private static final int REPLY_BYTES = 100_000;
  private static final int REPLIES = 120;
  private static final int PIECE = 8_192;
  private static final long PER_PIECE_NANOS = 20_000_000;
  private static final long PING_NANOS = 700_000_000;

  SlowReaderTest() {
    super(ServerSpec.standard());
  }

  @Test
  void slowReaderThatPingsKeepsItsSession() throws IOException {
    session().ok(Requests.create(root + "/large", new byte[REPLY_BYTES], 0));
    for (int i = 0; !livesWhileItReads(root + "/e" + i); i++) {
      // Retries if this machine was paused for too long.
    }
  }

  /** Returns false if this client was silent for so long that its session may have expired. */
  private boolean livesWhileItReads(String ephemeral) throws IOException {
    Wire wire = keep(Wire.open(server, PIECE));
    wire.shake(Handshake.fresh().withTimeoutMs(TIMEOUT_MS));
    wire.ok(Requests.create(ephemeral, new byte[0], 1));
    for (int i = 0; i < REPLIES; i++) {
      wire.send(Requests.getData(root + "/large", false));
    }
    long began = System.nanoTime();
    long pinged = began;
    while (System.nanoTime() - began < Duration.ofMillis(3 * TIMEOUT_MS).toNanos()) {
      long silentNanos = System.nanoTime() - pinged;
      if (silentNanos > Duration.ofMillis(TIMEOUT_MS).toNanos() / 2) {
        return false;
      }
      if (silentNanos > PING_NANOS) {
        wire.send(Requests.raw(Requests.PING, new byte[0]));
        pinged = System.nanoTime();
      }
      assertThat(wire.socket().getInputStream().read(new byte[PIECE])).isPositive();
      LockSupport.parkNanos(PER_PIECE_NANOS);
    }
    session().ok(Requests.exists(ephemeral, false));
    return true;
  }
}
