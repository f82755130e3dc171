package conclave.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Provides loopback ports for servers that must know their port before they listen, or that restart
 * on it. Thread-safe.
 *
 * <p>A process reserves a block of ports by binding the block's first port until it ends. So
 * concurrent JVMs never get the same port, even while its server is down. A process repeats a port
 * only after several hundred others.
 */
public final class FreePorts implements AutoCloseable {
  /**
   * The range ends below the ports of the testkit's servers and below the range for outgoing
   * connections. Either could take the port of a server that is down.
   */
  private static final FreePorts OF_THIS_PROCESS = new FreePorts(10_000, 120, 50);

  private static final int MAX_RESERVED_BLOCKS = 8;

  private final int firstPort;
  private final int blocks;
  private final int blockSize;
  private final List<Socket> reservations = new ArrayList<>();
  private final List<Integer> ports = new ArrayList<>();
  private int nextIndex;

  FreePorts(int firstPort, int blocks, int blockSize) {
    this.firstPort = firstPort;
    this.blocks = blocks;
    this.blockSize = blockSize;
  }

  /** Returns a port on which no process listens. */
  public static int next() {
    return OF_THIS_PROCESS.take();
  }

  synchronized int take() {
    for (int attempt = 0; attempt < MAX_RESERVED_BLOCKS * blockSize; attempt++) {
      if (nextIndex == ports.size() && !reserveBlock()) {
        nextIndex = 0;
      }
      if (ports.isEmpty()) {
        break;
      }
      int port = ports.get(nextIndex++);
      if (isFree(port)) {
        return port;
      }
    }
    throw new IllegalStateException(
        "no free port from " + firstPort + " to " + (firstPort + blocks * blockSize - 1));
  }

  /** Returns false if this process has its share, or if no block is left. */
  private boolean reserveBlock() {
    if (reservations.size() == MAX_RESERVED_BLOCKS) {
      return false;
    }
    // Random, because the servers of a process that has just ended may still be running.
    int start = ThreadLocalRandom.current().nextInt(blocks);
    for (int i = 0; i < blocks; i++) {
      int first = firstPort + (start + i) % blocks * blockSize;
      if (reserve(first)) {
        for (int port = first + 1; port < first + blockSize; port++) {
          ports.add(port);
        }
        return true;
      }
    }
    return false;
  }

  private boolean reserve(int port) {
    Socket socket = new Socket();
    try {
      socket.setReuseAddress(false);
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      reservations.add(socket);
      return true;
    } catch (IOException taken) {
      release(socket);
      return false;
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return probe.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  private static void release(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Releases the reserved blocks. */
  @Override
  public synchronized void close() {
    reservations.forEach(FreePorts::release);
  }
}
