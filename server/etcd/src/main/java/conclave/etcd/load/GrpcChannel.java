package conclave.etcd.load;

import com.google.protobuf.MessageLite;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A connection that calls one gRPC method, with small requests. It implements only the necessary
 * part of HTTP/2, because a complete client would take more CPU than the server that it measures.
 * It doesn't decode headers: a call has failed if it ends without a reply.
 */
public final class GrpcChannel implements Closeable {
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
  private static final int FRAME_HEADER_BYTES = 9;
  private static final int MESSAGE_PREFIX_BYTES = 5;
  private static final int MAX_FRAME_BYTES = 16_384;
  private static final int DEFAULT_WINDOW_BYTES = 65_535;

  /** More than a connection receives in a run, so this client never sends another update. */
  private static final int RECEIVE_WINDOW_BYTES = 1 << 30;

  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int GOAWAY = 7;
  private static final int WINDOW_UPDATE = 8;

  private static final int END_STREAM = 1;
  private static final int ACK = 1;
  private static final int END_HEADERS = 4;
  private static final short INITIAL_WINDOW_SIZE = 4;

  /** HPACK's indexes of POST and http, and of the four headers that the first call defines. */
  private static final byte[] INDEXED_HEADERS = {
    (byte) 0x83, (byte) 0x86, (byte) 0xc1, (byte) 0xc0, (byte) 0xbf, (byte) 0xbe
  };

  /** Receives the replies of all calls. */
  public interface Listener {
    void onReply(GrpcChannel from, ByteBuffer reply) throws IOException;
  }

  private record Request(byte[] bytes, boolean isLast) {}

  private final SocketChannel socket;
  private final String method;
  private final Listener listener;
  private final ByteBuffer input = ByteBuffer.allocateDirect(1 << 16);
  private final ByteBuffer output = ByteBuffer.allocateDirect(1 << 17);
  private final ArrayDeque<Request> unsent = new ArrayDeque<>();
  private final Map<Integer, Replies> calls = new HashMap<>();
  private int lastStream = -1;
  private long sendWindowBytes = DEFAULT_WINDOW_BYTES;

  /**
   * Connects, and registers itself as the attachment of its selection key.
   *
   * @param method for example {@code KV/Range}
   */
  GrpcChannel(InetSocketAddress server, Selector selector, String method, Listener listener)
      throws IOException {
    this.method = method;
    this.listener = listener;
    socket = SocketChannel.open(server);
    socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
    socket.configureBlocking(false).register(selector, SelectionKey.OP_READ, this);
    output.put(PREFACE.getBytes(StandardCharsets.US_ASCII));
    frame(6, SETTINGS, 0, 0).putShort(INITIAL_WINDOW_SIZE).putInt(RECEIVE_WINDOW_BYTES);
    frame(4, WINDOW_UPDATE, 0, 0).putInt(RECEIVE_WINDOW_BYTES);
  }

  /** Queues a call with one request. */
  public void call(MessageLite request) {
    unsent.add(new Request(request.toByteArray(), true));
  }

  /** Queues a request of this connection's only call, which stays open. */
  public void stream(MessageLite request) {
    unsent.add(new Request(request.toByteArray(), false));
  }

  /** Sends the queued requests, as far as the server's window allows. */
  public void flush() throws IOException {
    while (!unsent.isEmpty()
        && sendWindowBytes >= MESSAGE_PREFIX_BYTES + unsent.getFirst().bytes().length
        && output.remaining() > 2 * MAX_FRAME_BYTES) {
      write(unsent.removeFirst());
    }
    for (output.flip(); output.hasRemaining(); ) {
      socket.write(output);
    }
    output.clear();
  }

  private void write(Request request) {
    if (request.isLast() || lastStream < 0) {
      byte[] headers = lastStream < 0 ? firstHeaders() : INDEXED_HEADERS;
      lastStream += 2;
      calls.put(lastStream, new Replies());
      frame(headers.length, HEADERS, END_HEADERS, lastStream).put(headers);
    }
    int length = MESSAGE_PREFIX_BYTES + request.bytes().length;
    if (length > MAX_FRAME_BYTES) {
      throw new IllegalArgumentException("request is too large: bytes=" + length);
    }
    sendWindowBytes -= length;
    frame(length, DATA, request.isLast() ? END_STREAM : 0, lastStream)
        .put((byte) 0)
        .putInt(request.bytes().length)
        .put(request.bytes());
  }

  /** Literal headers, which the server adds to its HPACK table. */
  private byte[] firstHeaders() {
    StringBuilder block = new StringBuilder("\u0083\u0086");
    for (Map.Entry<String, String> header :
        List.of(
            Map.entry(":path", "/etcdserverpb." + method),
            Map.entry(":authority", "localhost"),
            Map.entry("content-type", "application/grpc"),
            Map.entry("te", "trailers"))) {
      block.append((char) 0x40);
      block.append((char) header.getKey().length()).append(header.getKey());
      block.append((char) header.getValue().length()).append(header.getValue());
    }
    return block.toString().getBytes(StandardCharsets.ISO_8859_1);
  }

  private ByteBuffer frame(int length, int type, int flags, int stream) {
    return output.putInt(length << 8 | type).put((byte) flags).putInt(stream);
  }

  /** Passes the replies that have arrived to the listener, then sends what it has queued. */
  void read() throws IOException {
    if (socket.read(input) < 0) {
      throw new EOFException("the server has closed the connection");
    }
    input.flip();
    while (input.remaining() >= FRAME_HEADER_BYTES) {
      int start = input.position();
      int length = input.getInt(start) >>> 8;
      if (input.remaining() < FRAME_HEADER_BYTES + length) {
        break;
      }
      input.position(start + FRAME_HEADER_BYTES + length);
      onFrame(
          input.get(start + 3),
          input.get(start + 4),
          input.getInt(start + 5),
          input.slice(start + FRAME_HEADER_BYTES, length));
    }
    input.compact();
    flush();
  }

  private void onFrame(int type, int flags, int stream, ByteBuffer payload) throws IOException {
    switch (type) {
      case DATA -> replies(stream).add(payload);
      case HEADERS -> {
        if ((flags & END_STREAM) != 0) {
          end(stream);
        }
      }
      case SETTINGS, PING -> {
        if ((flags & ACK) == 0) {
          ByteBuffer echo = type == PING ? payload : payload.limit(0);
          frame(echo.remaining(), type, ACK, 0).put(echo);
        }
      }
      case WINDOW_UPDATE -> sendWindowBytes += stream == 0 ? payload.getInt() : 0;
      case RST_STREAM -> {
        if (calls.containsKey(stream)) {
          throw new IOException("the server has cancelled a call of " + method);
        }
      }
      case GOAWAY -> throw new IOException("the server sent GOAWAY, code " + payload.getInt(4));
      default -> {
        // Other frames need no answer.
      }
    }
  }

  private Replies replies(int stream) throws IOException {
    Replies replies = calls.get(stream);
    if (replies == null) {
      throw new IOException("reply on the unknown stream " + stream);
    }
    return replies;
  }

  private void end(int stream) throws IOException {
    if (!replies(stream).hasReply) {
      throw new IOException("the server has refused a call of " + method);
    }
    calls.remove(stream);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }

  /** Cuts the data of one call into messages. */
  private final class Replies {
    private byte[] partial = {};
    private boolean hasReply;

    void add(ByteBuffer data) throws IOException {
      ByteBuffer all =
          partial.length == 0
              ? data
              : ByteBuffer.allocate(partial.length + data.remaining())
                  .put(partial)
                  .put(data)
                  .flip();
      while (all.remaining() >= MESSAGE_PREFIX_BYTES) {
        int start = all.position() + MESSAGE_PREFIX_BYTES;
        int length = all.getInt(all.position() + 1);
        if (start + length > all.limit()) {
          break;
        }
        all.position(start + length);
        hasReply = true;
        listener.onReply(GrpcChannel.this, all.slice(start, length));
      }
      partial = new byte[all.remaining()];
      all.get(partial);
    }
  }
}
