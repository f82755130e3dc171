package conclave.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.replica.admission.MemoryBudget;
import conclave.replica.admission.UnreadBytes;
import conclave.state.PathsBySession;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReportTransferTest {
  private static final int LIMIT_BYTES = 1_000_000;
  private static final List<String> LINES = Collections.nCopies(5, "é".repeat(40_000) + "\n");

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final UnreadBytes unread =
      new UnreadBytes(LIMIT_BYTES, new MemoryBudget(8 * LIMIT_BYTES));
  private long retainedBytes;

  private final class Reader implements ReportTransfer.Target {
    final ByteArrayOutputStream received = new ByteArrayOutputStream();
    ChannelPromise taken = channel.newPromise();
    String state = "waiting";

    Reader(long memoryBytes) {
      Report report =
          new Report(
              memoryBytes,
              retention -> {
                state = "captured";
                retention.of(new PathsBySession(Map.of(), () -> retainedBytes));
                return Text.ofEach(LINES, Text::of).pieces();
              });
      new ReportTransfer(report, this, unread, channel.eventLoop(), Runnable::run, 600_000).start();
    }

    String readAll() {
      while (taken.trySuccess()) {
        passTime();
      }
      return received.toString(UTF_8);
    }

    @Override
    public ChannelFuture send(byte[] piece) {
      received.writeBytes(piece);
      taken = channel.newPromise();
      return taken;
    }

    @Override
    public void finish(byte[] piece) {
      received.writeBytes(piece);
    }

    @Override
    public void refuse(String why) {
      state = why;
    }

    @Override
    public void abort() {
      state = "aborted";
      taken.tryFailure(new IOException("closed"));
    }
  }

  private void passTime() {
    channel.advanceTimeBy(1, TimeUnit.SECONDS);
    channel.runPendingTasks();
  }

  @Test
  void largeReportIsCapturedOnlyWhenItsMemoryIsFree() {
    Reader first = new Reader(LIMIT_BYTES);
    Reader second = new Reader(LIMIT_BYTES);
    String whole = String.join("", LINES);
    assertThat(new Reader(0).readAll()).isEqualTo(whole);
    assertThat(first.received.size()).isEqualTo(Report.PIECE_BYTES);
    assertThat(second.state).isEqualTo("waiting");
    assertThat(first.readAll()).isEqualTo(whole);
    passTime();
    assertThat(second.readAll()).isEqualTo(whole);
    assertThat(unread.bytes()).isZero();
  }

  @Test
  void reportThatCanNeverFitIsRefused() {
    assertThat(new Reader(2 * LIMIT_BYTES).state).contains("maxUnreadBytes");
  }

  @Test
  void readerThatKeepsTooManyDeletedPathsIsDisconnected() {
    Reader slow = new Reader(0);
    retainedBytes = 2 * LIMIT_BYTES;
    passTime();
    assertThat(slow.state).isEqualTo("aborted");
    assertThat(unread.bytes()).isZero();
  }
}
