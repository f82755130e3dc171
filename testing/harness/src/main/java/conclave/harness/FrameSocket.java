package conclave.harness;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection that carries frames: a length of four bytes, then the content. Subclasses encode the
 * content. Nothing is buffered, so the peer sees exactly what a test reads and writes.
 */
public class FrameSocket implements AutoCloseable {
  private static final int MAX_FRAME_BYTES = 128 << 20;

  private final Socket socket;
  private final InputStream in;
  private final OutputStream out;

  /** Uses a connected socket. */
  public FrameSocket(Socket socket) throws IOException {
    this.socket = socket;
    this.in = socket.getInputStream();
    this.out = socket.getOutputStream();
  }

  /**
   * Connects to a loopback port.
   *
   * @param receiveBytes the size of the receive buffer; 0 for the system's default
   * @param limitMs the time limit for connecting and for each read; 0 for none
   */
  public static Socket connectSocket(int port, int receiveBytes, int limitMs) throws IOException {
    Socket socket = new Socket();
    try {
      // Before connecting: setting an option fails if the server has closed the connection.
      if (receiveBytes > 0) {
        socket.setReceiveBufferSize(receiveBytes);
      }
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(limitMs);
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), limitMs);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** Returns a frame with any content. */
  public static byte[] frame(byte[] content) {
    return ByteBuffer.allocate(4 + content.length).putInt(content.length).put(content).array();
  }

  public Socket socket() {
    return socket;
  }

  public void sendFrame(byte[] content) throws IOException {
    sendBytes(frame(content));
  }

  /** Sends only the beginning of a frame of zeros. */
  public void sendPart(int frameBytes, int sentBytes) throws IOException {
    sendBytes(ByteBuffer.allocate(4 + sentBytes).putInt(frameBytes).array());
  }

  public void sendBytes(byte[] bytes) throws IOException {
    sendBytes(bytes, 0, bytes.length);
  }

  public void sendBytes(byte[] bytes, int offset, int length) throws IOException {
    out.write(bytes, offset, length);
    out.flush();
  }

  /** Returns the content of the next frame. */
  public byte[] readFrame() throws IOException {
    byte[] content = readFrameOrEnd();
    if (content == null) {
      throw new EOFException("the connection is closed");
    }
    return content;
  }

  /**
   * Returns the content of the next frame, or null if the connection was closed after a complete
   * frame.
   *
   * @throws EOFException if it was closed within a frame
   */
  public byte @Nullable [] readFrameOrEnd() throws IOException {
    byte[] prefix = new byte[4];
    int count = in.readNBytes(prefix, 0, prefix.length);
    if (count == 0) {
      return null;
    }
    requireComplete(count, prefix);
    int length = ByteBuffer.wrap(prefix).getInt();
    if (length < 0 || length > MAX_FRAME_BYTES) {
      throw new IOException("a frame of " + length + " bytes");
    }
    byte[] content = new byte[length];
    requireComplete(in.readNBytes(content, 0, length), content);
    return content;
  }

  private static void requireComplete(int count, byte[] expected) throws EOFException {
    if (count < expected.length) {
      throw new EOFException("the connection was closed within a frame");
    }
  }

  /** Reads until the peer closes the connection. */
  public byte[] readToEnd() throws IOException {
    return in.readAllBytes();
  }

  /** Sends a four-letter word and returns the answer. */
  public String word(String word) throws IOException {
    sendBytes(word.getBytes(US_ASCII));
    return new String(readToEnd(), UTF_8);
  }

  /** Reads one byte, and returns whether the peer has closed the connection in order instead. */
  public boolean isEnded() throws IOException {
    return in.read() < 0;
  }

  /** Like {@link #isEnded}, but true for a reset, and false when the read's time limit passes. */
  public boolean closedByServer() throws IOException {
    try {
      return isEnded();
    } catch (SocketException reset) {
      return true;
    } catch (SocketTimeoutException stillOpen) {
      return false;
    }
  }

  /**
   * Discards input until the peer closes the connection.
   *
   * @return false if it is still open after the time limit
   */
  public boolean isClosedWithin(int limitMs) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMs);
    int limitBeforeMs = 0;
    byte[] sink = new byte[64 * 1024];
    try {
      limitBeforeMs = socket.getSoTimeout();
      for (long leftMs = limitMs; leftMs > 0; leftMs = (deadline - System.nanoTime()) / 1_000_000) {
        socket.setSoTimeout((int) leftMs);
        if (in.read(sink) < 0) {
          return true;
        }
      }
      return false;
    } catch (SocketTimeoutException stillOpen) {
      return false;
    } catch (SocketException reset) {
      return true;
    } finally {
      if (!socket.isClosed()) {
        socket.setSoTimeout(limitBeforeMs);
      }
    }
  }

  /** Sets the time limit for each read. */
  public void readLimitMs(int limitMs) throws IOException {
    socket.setSoTimeout(limitMs);
  }

  /** Closes only this side's output. */
  public void shutdownOutput() throws IOException {
    socket.shutdownOutput();
  }

  /** Closes the connection with a reset. */
  public void reset() throws IOException {
    socket.setSoLinger(true, 0);
    socket.close();
  }

  /** Closes the connection. A session continues until it expires. */
  @Override
  public void close() throws IOException {
    socket.close();
  }
}
