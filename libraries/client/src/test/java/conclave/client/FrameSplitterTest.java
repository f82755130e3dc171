package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Heap;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import io.netty.buffer.Unpooled;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FrameSplitterTest implements FrameSplitter.Receiver {
  private static final int MIB = 1024 * 1024;

  private final List<String> received = new ArrayList<>();

  @Override
  public void frame(byte[] frame) {
    received.add("frame " + Arrays.hashCode(new JuteReader(frame).readBuffer()));
  }

  @Override
  public void tooLong(int length, JuteReader header) {
    received.add("too long " + length);
  }

  @Test
  void framesOfAnySizeSurviveAnySplitting() {
    Random random = new Random(1);
    int maxBytes = 300_000;
    JuteWriter stream = new JuteWriter();
    List<String> sent = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      int nearAPowerOfTwo = (16 << random.nextInt(16)) - random.nextInt(12);
      byte[] data = new byte[nearAPowerOfTwo];
      random.nextBytes(data);
      int length = 4 + data.length;
      stream.writeInt(length);
      stream.writeBuffer(data);
      sent.add(length > maxBytes ? "too long " + length : "frame " + Arrays.hashCode(data));
    }
    FrameSplitter frames = new FrameSplitter(maxBytes);
    for (int at = 0; at < stream.length(); ) {
      int count = Math.min(stream.length() - at, 1 + random.nextInt(1 << random.nextInt(20)));
      frames.take(Unpooled.wrappedBuffer(stream.array(), at, count), this);
      at += count;
    }
    assertThat(received).isEqualTo(sent);
  }

  /** Copying the incomplete frame for each piece would move 100 GB. */
  @Test
  void largeFrameTakesLinearTimeAndReleasesItsBuffer() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    FrameSplitter frames = new FrameSplitter(64 * MIB);
    long bytesBefore = Heap.liveBytes();
    long nanosBefore = threads.getCurrentThreadCpuTime();
    int length = 32 * MIB;
    frames.take(Unpooled.wrappedBuffer(ByteBuffer.allocate(4).putInt(length).flip()), this);
    byte[] piece = new byte[4096];
    for (int at = 0; at < length; at += piece.length) {
      frames.take(Unpooled.wrappedBuffer(piece), this);
    }
    assertThat(Duration.ofNanos(threads.getCurrentThreadCpuTime() - nanosBefore))
        .isLessThan(Duration.ofSeconds(2));
    assertThat(received).hasSize(1);
    assertThat(Heap.liveBytes() - bytesBefore).isLessThan(16 * MIB);
    Reference.reachabilityFence(frames);
  }
}
