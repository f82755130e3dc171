package conclave.client;

import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Passes the frames of one connection to the client's thread. While too many of them wait there,
 * the connection stops reading. Confined to the network thread.
 */
final class Inbox {
  /** The limit for waiting frames. One read and one frame may exceed it. */
  static final int MAX_BYTES = 16 << 20;

  /** About what a frame and a batch occupy besides their bytes. */
  private static final int OVERHEAD_BYTES = 64;

  /**
   * @param length the length on the wire
   * @param bytes only the header if the frame is longer than {@code maxReplyBytes}
   */
  record Frame(int length, byte[] bytes) {}

  private final Channel channel;
  private final Executor network;
  private final Executor clientThread;
  private final Consumer<List<Frame>> receiver;
  private final AtomicLong waitingBytes = new AtomicLong();
  private List<Frame> batch = new ArrayList<>();
  private long batchBytes;

  /**
   * @param receiver runs on the client's thread
   */
  Inbox(Channel channel, Executor network, Executor clientThread, Consumer<List<Frame>> receiver) {
    this.channel = channel;
    this.network = network;
    this.clientThread = clientThread;
    this.receiver = receiver;
  }

  void add(Frame frame) {
    batch.add(frame);
    batchBytes += frame.bytes().length + OVERHEAD_BYTES;
  }

  /** Hands the added frames over. */
  void flush() {
    if (batch.isEmpty()) {
      return;
    }
    List<Frame> frames = batch;
    long bytes = batchBytes + OVERHEAD_BYTES;
    batch = new ArrayList<>();
    batchBytes = 0;
    if (waitingBytes.addAndGet(bytes) > MAX_BYTES) {
      channel.config().setAutoRead(false);
    }
    clientThread.execute(() -> deliver(frames, bytes));
  }

  /** Whether the connection has stopped reading. */
  boolean isFull() {
    return !channel.config().isAutoRead();
  }

  /** Runs on the client's thread. */
  private void deliver(List<Frame> frames, long bytes) {
    try {
      receiver.accept(frames);
    } finally {
      long before = waitingBytes.getAndAdd(-bytes);
      if (before > MAX_BYTES && before - bytes <= MAX_BYTES) {
        network.execute(() -> channel.config().setAutoRead(waitingBytes.get() <= MAX_BYTES));
      }
    }
  }
}
