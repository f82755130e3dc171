package conclave.bench.load;

import conclave.bench.servers.UnderLoad;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * Keeps a fixed number of requests in flight on each of several connections, from the calling
 * thread. It must need much less CPU than the server. So frames are copied from pre-encoded arrays,
 * replies are parsed in place, and the clock is read once for each batch.
 */
public final class PipelinedLoad implements Closeable {
  public static final int CONNECTIONS = 32;
  public static final int DEPTH = 32;

  /**
   * The number of connections and the size of their requests.
   *
   * @param depth requests in flight on each connection
   * @param bufferBytes room for these requests, and for their longest reply
   */
  public record Shape(int connections, int depth, int bufferBytes) {
    public static final Shape SMALL_REQUESTS = new Shape(CONNECTIONS, DEPTH, 1 << 18);
  }

  private static final long HIGHEST_LATENCY_NANOS = 60_000_000_000L;
  private static final int MOST_OFFERED_AT_ONCE = 1024;
  private static final long PATIENCE_NANOS = 30_000_000_000L;

  private final UnderLoad server;
  private final Requests requests;
  private final Shape shape;
  private final Selector selector;
  private final List<Connection> connections = new ArrayList<>();
  private final Histogram latency = new Histogram(HIGHEST_LATENCY_NANOS, 3);
  private long sent;
  private long answered;
  private long sendLimit;

  private PipelinedLoad(UnderLoad server, Requests requests, Shape shape) throws IOException {
    this.server = server;
    this.requests = requests;
    this.shape = shape;
    this.selector = Selector.open();
  }

  public static PipelinedLoad open(UnderLoad server, Requests requests) throws IOException {
    return open(server, requests, Shape.SMALL_REQUESTS);
  }

  public static PipelinedLoad open(UnderLoad server, Requests requests, Shape shape)
      throws IOException {
    PipelinedLoad load = new PipelinedLoad(server, requests, shape);
    try {
      for (int i = 0; i < shape.connections(); i++) {
        load.connections.add(load.new Connection(i, server.address(i)));
      }
    } catch (IOException e) {
      load.close();
      throw e;
    }
    return load;
  }

  /**
   * Runs the warm-up and the measurement, and waits for the last replies.
   *
   * @param maxOperations ends each of them early after this many operations
   */
  public Window run(long warmUpNanos, long measuredNanos, long maxOperations) throws IOException {
    begin();
    pump(warmUpNanos, answered + maxOperations);
    latency.reset();
    long before = answered;
    Stopwatch stopwatch = Stopwatch.start(server);
    pump(measuredNanos, answered + maxOperations);
    Window window = stopwatch.stop(answered - before, latency.copy());
    sendLimit = sent;
    drain();
    return window;
  }

  /** Sends the first requests of a load that {@link #poll} continues. */
  public void begin() throws IOException {
    sendLimit = Long.MAX_VALUE;
    for (Connection connection : connections) {
      connection.sendMore(shape.depth(), System.nanoTime());
    }
  }

  /** Waits for replies, sends a request for each, and returns their number. */
  public long poll(long timeoutMs) throws IOException {
    long before = answered;
    select(timeoutMs);
    return answered - before;
  }

  /** Sends exactly this number of requests and waits for all replies. */
  public Window runExactly(long operations) throws IOException {
    latency.reset();
    long before = answered;
    Stopwatch stopwatch = Stopwatch.start(server);
    sendLimit = sent + operations;
    for (Connection connection : connections) {
      connection.sendMore(shape.depth(), System.nanoTime());
    }
    drain();
    return stopwatch.stop(answered - before, latency.copy());
  }

  /**
   * Sends requests at this rate without waiting for replies. Those for a connection whose socket is
   * full are dropped. Requests may still be in flight afterwards.
   *
   * @return the number of replies
   */
  public long offer(double perSecond, long nanos) throws IOException {
    long before = answered;
    long beganNanos = System.nanoTime();
    long offeredEach = 0;
    for (long now = beganNanos; now - beganNanos < nanos; now = System.nanoTime()) {
      long due = (long) (perSecond * (now - beganNanos) / 1e9) / connections.size() - offeredEach;
      if (due >= DEPTH) {
        offeredEach += due;
        sendLimit = Long.MAX_VALUE;
        for (Connection connection : connections) {
          connection.offer((int) Math.min(due, MOST_OFFERED_AT_ONCE), now);
        }
      }
      sendLimit = sent;
      select(1);
    }
    return answered - before;
  }

  private void select(long timeoutMs) throws IOException {
    try {
      selector.select(this::onReady, timeoutMs);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private void pump(long nanos, long answeredLimit) throws IOException {
    long end = System.nanoTime() + nanos;
    while (System.nanoTime() - end < 0 && answered < answeredLimit) {
      selectOnce();
    }
  }

  private void drain() throws IOException {
    while (answered < sent) {
      selectOnce();
    }
  }

  private void selectOnce() throws IOException {
    long before = answered;
    select(PATIENCE_NANOS / 1_000_000);
    if (answered == before && selector.selectNow() == 0) {
      checkProgress(before);
    }
  }

  /**
   * Fails if there is no reply for half a minute. Wake-ups of the selector aren't enough, because
   * incomplete frames cause them, too.
   */
  private void checkProgress(long before) throws IOException {
    if (!server.isAlive()) {
      throw new IOException("the server ended after " + before + " replies");
    }
  }

  private void onReady(SelectionKey key) {
    Connection connection = (Connection) key.attachment();
    try {
      connection.onReady();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    for (Connection connection : connections) {
      connection.channel.close();
    }
    selector.close();
  }

  private final class Connection {
    private final int index;
    private final SocketChannel channel;
    private final ByteChannel bytes;
    private final SelectionKey key;
    private final ByteBuffer in = ByteBuffer.allocateDirect(shape.bufferBytes());
    private final ByteBuffer out = ByteBuffer.allocateDirect(shape.bufferBytes());
    private final long[] sentNanos = new long[shape.depth()];
    private int nextXid = 1;
    private int expectedXid = 1;

    Connection(int index, InetSocketAddress address) throws IOException {
      this.index = index;
      this.channel = SocketChannel.open(address);
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      this.bytes = TlsChannel.over(channel, address);
      try {
        completeHandshake();
      } catch (IOException e) {
        channel.close();
        throw e;
      }
      channel.configureBlocking(false);
      key = channel.register(selector, SelectionKey.OP_READ, this);
    }

    private void completeHandshake() throws IOException {
      bytes.write(ByteBuffer.wrap(Frames.connect(BlockingSession.TIMEOUT_MS)));
      while (in.position() < Integer.BYTES || in.position() < Integer.BYTES + in.getInt(0)) {
        readSome();
      }
      in.clear();
    }

    void sendMore(int count, long nowNanos) throws IOException {
      for (int i = 0; i < count && sent < sendLimit; i++) {
        sentNanos[nextXid % shape.depth()] = nowNanos;
        out.put(requests.next(index, nextXid));
        nextXid++;
        sent++;
      }
      flush();
    }

    void offer(int count, long nowNanos) throws IOException {
      if (out.position() == 0) {
        sendMore(Math.min(count, shape.depth() - (nextXid - expectedXid)), nowNanos);
      }
    }

    private void flush() throws IOException {
      out.flip();
      if (out.hasRemaining()) {
        bytes.write(out);
      }
      boolean blocked = out.hasRemaining();
      out.compact();
      int interest = blocked ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ;
      if (key.interestOps() != interest) {
        key.interestOps(interest);
      }
    }

    void onReady() throws IOException {
      int replies = 0;
      long nowNanos = 0;
      if (key.isReadable()) {
        readSome();
        nowNanos = System.nanoTime();
        replies = takeReplies(nowNanos);
      }
      if (replies > 0 || key.isWritable()) {
        sendMore(replies, nowNanos);
      }
    }

    private void readSome() throws IOException {
      if (bytes.read(in) < 0) {
        throw new EOFException("the server closed the connection");
      }
    }

    private int takeReplies(long nowNanos) {
      int replies = 0;
      int at = 0;
      int end = in.position();
      while (end - at >= Integer.BYTES) {
        int frameEnd = at + Integer.BYTES + in.getInt(at);
        if (frameEnd > end) {
          break;
        }
        check(at, frameEnd);
        latency.recordValue(
            Math.min(nowNanos - sentNanos[expectedXid % shape.depth()], HIGHEST_LATENCY_NANOS));
        expectedXid++;
        replies++;
        at = frameEnd;
      }
      in.position(at).limit(end);
      in.compact();
      answered += replies;
      return replies;
    }

    /** A failed multi has no error in its header, but its first item has type -1. */
    private void check(int at, int frameEnd) {
      int xid = in.getInt(at + Frames.XID_OFFSET);
      int error = in.getInt(at + Frames.REPLY_ERROR_OFFSET);
      boolean hasBody = frameEnd - at >= Frames.REPLY_BODY_OFFSET + Integer.BYTES;
      int firstOfBody = hasBody ? in.getInt(at + Frames.REPLY_BODY_OFFSET) : 0;
      if (xid != expectedXid || error != 0 || firstOfBody == -1) {
        throw new IllegalStateException(
            String.format(
                Locale.ROOT,
                "unexpected reply: xid=%d expected=%d error=%d firstOfBody=%d",
                xid,
                expectedXid,
                error,
                firstOfBody));
      }
    }
  }
}
