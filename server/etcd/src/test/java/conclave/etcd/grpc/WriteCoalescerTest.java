package conclave.etcd.grpc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class WriteCoalescerTest {
  private static final String LARGE = "x".repeat(WriteCoalescer.MAX_BYTES);

  private final EmbeddedChannel channel = new EmbeddedChannel(new WriteCoalescer());

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  private static ByteBuf buffer(String text) {
    return Unpooled.copiedBuffer(text, US_ASCII);
  }

  @Test
  void smallWritesAreJoinedInOrderAndCompletedByTheFlush() {
    List<ChannelFuture> writes =
        Stream.of("a", "", "b", LARGE, "c", "d").map(text -> channel.write(buffer(text))).toList();
    assertThat(writes).noneMatch(ChannelFuture::isDone);

    channel.flush();

    assertThat(writes).allMatch(ChannelFuture::isSuccess);
    assertThat(channel.outboundMessages())
        .map(each -> ((ByteBuf) each).toString(US_ASCII))
        .containsExactly("ab", LARGE, "cd");
  }

  @Test
  void manySmallWritesStillMakeTheChannelUnwritable() {
    int bytes = channel.config().getWriteBufferHighWaterMark() + WriteCoalescer.MAX_BYTES;
    for (int written = 0; written < bytes; written += 100) {
      channel.write(buffer("x".repeat(100)));
    }

    assertThat(channel.isWritable()).isFalse();
  }

  @Test
  void aLostConnectionFailsAndReleasesTheWaitingWrites() {
    ByteBuf bytes = buffer("a");
    ChannelFuture write = channel.write(bytes);

    channel.unsafe().close(channel.newPromise());
    channel.runPendingTasks();

    assertThat(write.cause()).isInstanceOf(ClosedChannelException.class);
    assertThat(bytes.refCnt()).isZero();
  }
}
