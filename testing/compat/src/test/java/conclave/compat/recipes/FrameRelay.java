package conclave.compat.recipes;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A proxy between clients and a server that parses frames. It can lose a chosen request or its
 * reply. Pings and handshakes pass and aren't counted.
 */
public final class FrameRelay implements AutoCloseable {
  private static final int HANDSHAKE_ONLY_XID = Integer.MIN_VALUE;
  private static final int PING_OP = 11;
  private static final int SET_WATCHES_XID = -8;

  /** The fault of a chosen request. */
  public enum Fault {
    /** The connection is closed before the server receives the request. */
    REQUEST_LOST,
    /** The connection is closed in the middle of the request. */
    REQUEST_TORN,
    /** The server carries out the request, but the connection is closed before its reply. */
    ANSWER_LOST,
    /**
     * The server carries out the request, but its reply and everything after it are held back on an
     * open connection.
     */
    ANSWER_STALLED
  }

  private final ServerSocket listening;
  private final int serverPort;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();

  private boolean refusing;
  private @Nullable Fault asked;
  private @Nullable Fault fault;
  private int untilFault;
  private int requests;
  private boolean struck;

  public FrameRelay(int serverPort) {
    try {
      this.listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    this.serverPort = serverPort;
    start(this::accept, "frame-relay");
  }

  /** The relay's {@code host:port}. */
  public String connectString() {
    return "127.0.0.1:" + listening.getLocalPort();
  }

  /** Disturbs the n-th request from now, counted from 1, once. */
  public synchronized void injectAt(int nth, Fault with) {
    asked = with;
    fault = with;
    untilFault = nth;
    struck = false;
  }

  /** Whether the fault leaves a connection open without forwarding anything. */
  synchronized boolean stalls() {
    return asked == Fault.ANSWER_STALLED;
  }

  /** Whether the fault has occurred. */
  public synchronized boolean hasOccurred() {
    return struck;
  }

  /** The number of requests so far, including disturbed ones. */
  public synchronized int requests() {
    return requests;
  }

  /** Closes all connections; new ones are accepted. */
  public void cut() {
    sockets.forEach(FrameRelay::closeQuietly);
  }

  /** Closes all connections and refuses new ones until {@link #open}. */
  public void refuse() {
    synchronized (this) {
      refusing = true;
    }
    cut();
  }

  /** Accepts connections again. */
  public synchronized void open() {
    refusing = false;
  }

  private synchronized boolean isRefusing() {
    return refusing;
  }

  /** The fault for the current request; null to forward it. */
  private synchronized @Nullable Fault judge() {
    requests++;
    if (fault == null || --untilFault > 0) {
      return null;
    }
    Fault now = fault;
    fault = null;
    struck = true;
    return now;
  }

  private void accept() {
    while (true) {
      try {
        Socket client = listening.accept();
        if (isRefusing()) {
          client.close();
          continue;
        }
        connect(client);
      } catch (IOException e) {
        if (listening.isClosed()) {
          return;
        }
      }
    }
  }

  private void connect(Socket client) throws IOException {
    Socket server = new Socket();
    sockets.add(client);
    sockets.add(server);
    try {
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
      server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), serverPort), 5_000);
    } catch (IOException e) {
      closeQuietly(client);
      closeQuietly(server);
      return;
    }
    Conversation conversation = new Conversation(client, server);
    start(conversation::requests, "frame-relay-requests");
    start(conversation::answers, "frame-relay-answers");
  }

  @Override
  public void close() {
    closeQuietly(listening);
    cut();
  }

  /** A client's connection and the corresponding one to the server. */
  private final class Conversation {
    private final Socket client;
    private final Socket server;

    /** The request whose reply will be lost. */
    private volatile int lostXid = HANDSHAKE_ONLY_XID;

    private volatile boolean stalls;

    Conversation(Socket client, Socket server) {
      this.client = client;
      this.server = server;
    }

    void requests() {
      try {
        DataInputStream in = new DataInputStream(client.getInputStream());
        DataOutputStream out = new DataOutputStream(server.getOutputStream());
        write(out, read(in));
        while (true) {
          byte[] frame = read(in);
          if (!passes(out, frame)) {
            break;
          }
          write(out, frame);
        }
      } catch (IOException e) {
        // If one end closes, the other is closed, too.
      } finally {
        end();
      }
    }

    private boolean passes(DataOutputStream out, byte[] frame) throws IOException {
      ByteBuffer header = ByteBuffer.wrap(frame);
      int xid = header.getInt();
      if (header.getInt() == PING_OP || xid == SET_WATCHES_XID) {
        return true;
      }
      Fault now = judge();
      if (now == null) {
        return true;
      }
      switch (now) {
        case REQUEST_LOST -> {
          return false;
        }
        case REQUEST_TORN -> {
          out.writeInt(frame.length);
          out.write(frame, 0, frame.length / 2);
          out.flush();
          return false;
        }
        case ANSWER_LOST -> lostXid = xid;
        case ANSWER_STALLED -> {
          stalls = true;
          lostXid = xid;
        }
      }
      return true;
    }

    void answers() {
      try {
        DataInputStream in = new DataInputStream(server.getInputStream());
        DataOutputStream out = new DataOutputStream(client.getOutputStream());
        write(out, read(in));
        while (true) {
          byte[] frame = read(in);
          if (ByteBuffer.wrap(frame).getInt() == lostXid) {
            if (stalls) {
              swallow(in);
            }
            break;
          }
          write(out, frame);
        }
      } catch (IOException e) {
        // If one end closes, the other is closed, too.
      } finally {
        end();
      }
    }

    private void swallow(DataInputStream in) throws IOException {
      while (in.skipBytes(Integer.MAX_VALUE) > 0 || in.read() >= 0) {
        // Until one end closes the connection.
      }
    }

    private void end() {
      closeQuietly(client);
      closeQuietly(server);
      sockets.remove(client);
      sockets.remove(server);
    }
  }

  private static byte[] read(DataInputStream in) throws IOException {
    byte[] frame = new byte[in.readInt()];
    in.readFully(frame);
    return frame;
  }

  private static void write(DataOutputStream out, byte[] frame) throws IOException {
    ByteBuffer whole = ByteBuffer.allocate(4 + frame.length);
    whole.putInt(frame.length).put(frame);
    out.write(whole.array());
    out.flush();
  }

  private static void closeQuietly(AutoCloseable closeable) {
    try {
      closeable.close();
    } catch (Exception e) {
      // The connection is being closed anyway.
    }
  }

  private static void start(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }
}
