package conclave.bench.load;

import conclave.bench.servers.TlsAddress;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A session that waits for each reply, for preparations and latency measurements. */
public final class BlockingSession implements AutoCloseable {
  public static final int TIMEOUT_MS = 40_000;
  private static final int BUFFER_BYTES = 1 << 16;

  private final SocketChannel channel;
  private final ByteBuffer out = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private ByteBuffer in = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private ReadableByteChannel replies;
  private @Nullable TlsChannel tls;
  private int nextXid = 1;

  private BlockingSession(SocketChannel channel) {
    this.channel = channel;
    this.replies = channel;
  }

  public static BlockingSession open(InetSocketAddress server) throws IOException {
    return connect(server).handshake(server);
  }

  /** Opens a session that fails if the server is silent for {@link #TIMEOUT_MS}. */
  public static BlockingSession openWithTimeout(InetSocketAddress server) throws IOException {
    BlockingSession session = connect(server);
    session.limitSilence(TIMEOUT_MS);
    return session.handshake(server);
  }

  private static BlockingSession connect(InetSocketAddress server) throws IOException {
    SocketChannel channel = SocketChannel.open(server);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    return new BlockingSession(channel);
  }

  private BlockingSession handshake(InetSocketAddress server) throws IOException {
    if (server instanceof TlsAddress address) {
      tls = TlsChannel.open(channel, bytes -> replies.read(bytes), address);
    }
    exchange(Frames.connect(TIMEOUT_MS));
    // The protocol version, then the negotiated timeout, which is 0 if the session was refused.
    if (in.getInt(2 * Integer.BYTES) <= 0) {
      throw new IOException("the server refused a session");
    }
    return this;
  }

  int takeXid() {
    return nextXid++;
  }

  public void create(String path, byte[] data) throws IOException {
    call(Frames.create(takeXid(), path, data, false), path);
  }

  public void getData(String path) throws IOException {
    call(Frames.getData(takeXid(), path, false), path);
  }

  public void setData(String path, byte[] data) throws IOException {
    call(Frames.setData(takeXid(), path, data), path);
  }

  /** Sends a frame and waits for its reply, which must be successful. */
  void call(byte[] frame, String what) throws IOException {
    exchange(frame);
    int error = in.getInt(Frames.REPLY_ERROR_OFFSET);
    if (error != 0) {
      throw new IOException(String.format(Locale.ROOT, "%s failed with error %d", what, error));
    }
  }

  /** Waits until the server has caught up with its leader. */
  public void sync(String path) throws IOException {
    call(Frames.sync(takeXid(), path), path);
  }

  public Set<String> children(String path) throws IOException {
    call(Frames.getChildren(takeXid(), path), path);
    Set<String> names = new HashSet<>();
    in.flip().position(Integer.BYTES + Frames.REPLY_HEADER_BYTES);
    for (int left = in.getInt(); left > 0; left--) {
      byte[] name = new byte[in.getInt()];
      in.get(name);
      names.add(new String(name, StandardCharsets.UTF_8));
    }
    return names;
  }

  /** Sets the read timeout: a server that is silent for longer counts as failed. */
  public void limitSilence(int ms) throws IOException {
    channel.socket().setSoTimeout(ms);
    replies = Channels.newChannel(channel.socket().getInputStream());
  }

  private void exchange(byte[] frame) throws IOException {
    out.clear().put(frame).flip();
    while (out.hasRemaining()) {
      (tls == null ? channel : tls).write(out);
    }
    receive();
  }

  /** Waits for the only watch event that is due. */
  void awaitEvent() throws IOException {
    receive();
    if (in.getInt(Frames.XID_OFFSET) != Frames.NOTIFICATION_XID) {
      throw new IOException("expected a watch event, but received a reply");
    }
  }

  private void receive() throws IOException {
    in.clear();
    while (in.position() < Integer.BYTES || in.position() < Integer.BYTES + in.getInt(0)) {
      if (!in.hasRemaining()) {
        in = ByteBuffer.allocateDirect(2 * in.capacity()).put(in.flip());
      }
      if ((tls == null ? replies : tls).read(in) < 0) {
        throw new EOFException("the server closed the connection");
      }
    }
  }

  /** Closes the connection without closing the session. */
  public void closeConnection() throws IOException {
    channel.close();
  }

  @Override
  public void close() throws IOException {
    try {
      exchange(Frames.closeSession(takeXid()));
    } finally {
      channel.close();
    }
  }
}
