package conclave.bench.load;

import conclave.bench.servers.TlsAddress;
import conclave.etcd.load.GrpcChannel.Transfer;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;

/**
 * TLS over a socket that the caller reads and selects itself. A write waits until the socket has
 * taken all of it. A caller with a selector must read into room for 32 KiB, because the selector
 * doesn't report what is already decrypted.
 */
final class TlsChannel implements ByteChannel {
  private static final int BUFFER_BYTES = 32 << 10;

  private final SocketChannel socket;
  private final Transfer source;
  private final SSLEngine engine;
  private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);
  private final ByteBuffer decrypted = ByteBuffer.allocate(2 * BUFFER_BYTES).flip();
  private final ByteBuffer encrypted = ByteBuffer.allocate(BUFFER_BYTES);

  private TlsChannel(SocketChannel socket, Transfer source, SSLEngine engine) {
    this.socket = socket;
    this.source = source;
    this.engine = engine;
  }

  /** Makes the handshake on a blocking socket. Returns the socket itself for a plain port. */
  static ByteChannel over(SocketChannel socket, InetSocketAddress server) throws IOException {
    return server instanceof TlsAddress address ? open(socket, socket::read, address) : socket;
  }

  /**
   * @param source reads from the socket
   */
  static TlsChannel open(SocketChannel socket, Transfer source, TlsAddress server)
      throws IOException {
    TlsChannel channel = new TlsChannel(socket, source, server.tls().newEngine());
    try {
      channel.completeHandshake();
    } catch (IOException e) {
      socket.close();
      throw e;
    }
    return channel;
  }

  private void completeHandshake() throws IOException {
    engine.beginHandshake();
    while (advance() != HandshakeStatus.NOT_HANDSHAKING) {
      if (receive() < 0) {
        throw new EOFException("the server closed the connection during the TLS handshake");
      }
    }
  }

  /** Does all of a handshake that needs no input. */
  private HandshakeStatus advance() throws IOException {
    while (true) {
      HandshakeStatus status = engine.getHandshakeStatus();
      if (status == HandshakeStatus.NEED_TASK) {
        engine.getDelegatedTask().run();
      } else if (status == HandshakeStatus.NEED_WRAP) {
        send(ByteBuffer.allocate(0));
      } else {
        return status;
      }
    }
  }

  /** Decrypts all complete records. Returns -1 at the end of the stream. */
  private int receive() throws IOException {
    if (engine.isInboundDone() || source.transfer(received) < 0) {
      return -1;
    }
    received.flip();
    decrypted.compact();
    while (received.hasRemaining() && engine.unwrap(received, decrypted).getStatus() == Status.OK) {
      advance();
    }
    received.compact();
    return decrypted.flip().remaining();
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    if (!decrypted.hasRemaining() && receive() < 0) {
      return -1;
    }
    int bytes = Math.min(into.remaining(), decrypted.remaining());
    into.put(decrypted.slice(decrypted.position(), bytes));
    decrypted.position(decrypted.position() + bytes);
    return bytes;
  }

  @Override
  public int write(ByteBuffer from) throws IOException {
    int bytes = from.remaining();
    while (from.hasRemaining()) {
      send(from);
    }
    return bytes;
  }

  private void send(ByteBuffer from) throws IOException {
    if (engine.wrap(from, encrypted.clear()).getStatus() != Status.OK) {
      throw new EOFException("the TLS connection is closed");
    }
    for (encrypted.flip(); encrypted.hasRemaining(); ) {
      socket.write(encrypted);
    }
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
