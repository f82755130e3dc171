package conclave.testkit;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;

/**
 * A network that a test can disturb: a proxy between clients and a server on the loopback
 * interface. Its address stays the same if the server restarts on another port.
 *
 * <p>Thread-safe. Each connection needs two threads, so it isn't suited for load tests.
 */
public final class Relay implements AutoCloseable {
  private enum Mode {
    /** Forwards everything. */
    OPEN,
    /** Accepts connections but holds back all data in both directions. */
    STALLED,
    /** Closes new connections immediately. */
    REFUSING
  }

  private final ServerSocket listening;
  private final IntSupplier serverPort;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final Object gate = new Object();
  private Mode mode = Mode.OPEN;
  private long lagMs;
  private boolean closed;

  private Relay(ServerSocket listening, IntSupplier serverPort) {
    this.listening = listening;
    this.serverPort = serverPort;
  }

  /**
   * Opens a relay.
   *
   * @param serverPort returns the server's port on 127.0.0.1; called for every new connection
   */
  public static Relay to(IntSupplier serverPort) {
    try {
      Relay relay =
          new Relay(new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1")), serverPort);
      start(relay::accept, "relay-accept");
      return relay;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The relay's {@code host:port}, for clients. */
  public String connectString() {
    return "127.0.0.1:" + listening.getLocalPort();
  }

  /** Closes all connections; new ones are accepted. */
  public void cut() {
    closeAll();
  }

  /** Holds back all data in both directions without closing connections. */
  public void stall() {
    moveTo(Mode.STALLED);
  }

  /** Delays data by at least this long, like a distant server. */
  public void lag(Duration by) {
    synchronized (gate) {
      lagMs = by.toMillis();
    }
  }

  /** Closes all connections and refuses new ones. */
  public void refuse() {
    moveTo(Mode.REFUSING);
    closeAll();
  }

  /** Forwards everything again, beginning with data that was held back. */
  public void open() {
    moveTo(Mode.OPEN);
  }

  @Override
  public void close() {
    synchronized (gate) {
      closed = true;
      gate.notifyAll();
    }
    closeQuietly(listening);
    closeAll();
  }

  private void moveTo(Mode next) {
    synchronized (gate) {
      mode = next;
      gate.notifyAll();
    }
  }

  private void accept() {
    while (true) {
      Socket client;
      try {
        client = listening.accept();
      } catch (IOException e) {
        return;
      }
      if (isRefusing()) {
        closeQuietly(client);
        continue;
      }
      connect(client);
    }
  }

  private boolean isRefusing() {
    synchronized (gate) {
      return closed || mode == Mode.REFUSING;
    }
  }

  private void connect(Socket client) {
    Socket server = new Socket();
    try {
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
      server.connect(new InetSocketAddress("127.0.0.1", serverPort.getAsInt()), 5_000);
    } catch (IOException | IllegalStateException e) {
      // The server is unavailable, so close this connection, too.
      closeQuietly(client);
      closeQuietly(server);
      return;
    }
    sockets.add(client);
    sockets.add(server);
    if (isRefusing()) {
      // refuse() may have closed all other sockets since the connection was accepted.
      closeQuietly(client);
      closeQuietly(server);
    }
    start(() -> pump(client, server), "relay-to-server");
    start(() -> pump(server, client), "relay-to-client");
  }

  private void pump(Socket from, Socket to) {
    byte[] buffer = new byte[64 * 1024];
    try {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        awaitPassage();
        out.write(buffer, 0, count);
      }
    } catch (IOException e) {
      // If one end closes, the other is closed, too.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      closeQuietly(from);
      closeQuietly(to);
      sockets.remove(from);
      sockets.remove(to);
    }
  }

  private void awaitPassage() throws InterruptedException {
    long wayMs;
    synchronized (gate) {
      wayMs = lagMs;
    }
    Thread.sleep(wayMs);
    synchronized (gate) {
      while (mode == Mode.STALLED && !closed) {
        gate.wait();
      }
    }
  }

  private void closeAll() {
    sockets.forEach(Relay::closeQuietly);
  }

  private static void closeQuietly(Closeable closeable) {
    try {
      closeable.close();
    } catch (IOException e) {
      // The connection is being closed anyway.
    }
  }

  private static void start(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }
}
