package conclave.recipes;

import conclave.protocol.OpCode;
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
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * A relay that breaks the connection at a given request: before the server receives the request, or
 * after the server has handled it and before the client receives the reply. Requests that the
 * client sends by itself, such as pings and restored watches, don't count.
 */
final class Cutter implements AutoCloseable {
  enum Where {
    BEFORE_THE_SERVER,
    BEFORE_THE_CLIENT
  }

  private static final int NEVER = Integer.MAX_VALUE;

  private final ServerSocket listening;
  private final IntSupplier serverPort;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private int countdown = NEVER;
  private Where where = Where.BEFORE_THE_SERVER;
  private boolean stayCut;
  private boolean refusing;
  private int requests;
  private OpCode awaitedOp;
  private volatile Consumer<OpCode> before = op -> {};

  Cutter(IntSupplier serverPort) {
    this.serverPort = serverPort;
    try {
      listening = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    start(this::accept, "cutter-accept");
  }

  String connectString() {
    return "127.0.0.1:" + listening.getLocalPort();
  }

  /**
   * Breaks the connection at a request.
   *
   * @param request counted from this call; the next request is 1
   * @param stay whether the client can't reconnect until {@link #open}
   */
  synchronized void cutAt(int request, Where where, boolean stay) {
    this.countdown = request;
    this.where = where;
    this.stayCut = stay;
  }

  /** Breaks the connection at the next request of this kind, like {@link #cutAt}. */
  synchronized void cutAtNext(OpCode op, Where where, boolean stay) {
    this.awaitedOp = op;
    this.where = where;
    this.stayCut = stay;
  }

  /**
   * Runs a task before each request. The server receives the request when the task has returned.
   */
  void beforeEach(Consumer<OpCode> task) {
    before = task;
  }

  synchronized void open() {
    refusing = false;
    countdown = NEVER;
    awaitedOp = null;
  }

  /** Breaks all connections, and refuses new ones until {@link #open}. */
  void refuse() {
    synchronized (this) {
      refusing = true;
    }
    closeAll();
  }

  /** The number of requests since the start. */
  synchronized int requests() {
    return requests;
  }

  @Override
  public void close() {
    closeQuietly(listening);
    closeAll();
  }

  private void closeAll() {
    sockets.forEach(Cutter::closeQuietly);
  }

  private void accept() {
    while (true) {
      try {
        Socket client = listening.accept();
        if (isRefusing()) {
          closeQuietly(client);
        } else {
          connect(client);
        }
      } catch (IOException e) {
        return;
      }
    }
  }

  private synchronized boolean isRefusing() {
    return refusing;
  }

  private void connect(Socket client) {
    Socket server = new Socket();
    try {
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
      server.connect(new InetSocketAddress("127.0.0.1", serverPort.getAsInt()), 5_000);
    } catch (IOException e) {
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
    Conversation conversation = new Conversation(client, server);
    start(conversation::toServer, "cutter-to-server");
    start(conversation::toClient, "cutter-to-client");
  }

  /** One connection. */
  private final class Conversation {
    private final Socket client;
    private final Socket server;

    /** The xid of the request whose reply is awaited before the connection is broken. */
    private Integer awaited;

    Conversation(Socket client, Socket server) {
      this.client = client;
      this.server = server;
    }

    void toServer() {
      try (Socket from = client;
          Socket to = server) {
        DataInputStream in = new DataInputStream(from.getInputStream());
        DataOutputStream out = new DataOutputStream(to.getOutputStream());
        send(out, frame(in));
        while (true) {
          byte[] request = frame(in);
          int xid = ByteBuffer.wrap(request).getInt();
          OpCode op = xid > 0 ? OpCode.of(ByteBuffer.wrap(request).getInt(4)) : OpCode.PING;
          if (xid > 0) {
            before.accept(op);
          }
          if (xid > 0 && isCutPoint(op)) {
            if (where == Where.BEFORE_THE_SERVER) {
              return;
            }
            synchronized (this) {
              awaited = xid;
            }
            send(out, request);
            // toClient() closes the socket when the server has answered.
            in.read();
            return;
          }
          send(out, request);
        }
      } catch (IOException e) {
        // The connection has ended.
      }
    }

    void toClient() {
      try (Socket from = server;
          Socket to = client) {
        DataInputStream in = new DataInputStream(from.getInputStream());
        DataOutputStream out = new DataOutputStream(to.getOutputStream());
        send(out, frame(in));
        while (true) {
          byte[] reply = frame(in);
          int xid = ByteBuffer.wrap(reply).getInt();
          synchronized (this) {
            if (awaited != null) {
              if (awaited == xid) {
                return;
              }
              continue;
            }
          }
          send(out, reply);
        }
      } catch (IOException e) {
        // The connection has ended.
      }
    }
  }

  private synchronized boolean isCutPoint(OpCode op) {
    requests++;
    if (op != awaitedOp && (countdown == NEVER || --countdown > 0)) {
      return false;
    }
    countdown = NEVER;
    awaitedOp = null;
    refusing = stayCut;
    return true;
  }

  private static byte[] frame(DataInputStream in) throws IOException {
    byte[] frame = new byte[in.readInt()];
    in.readFully(frame);
    return frame;
  }

  private static void send(DataOutputStream out, byte[] frame) throws IOException {
    byte[] whole = ByteBuffer.allocate(4 + frame.length).putInt(frame.length).put(frame).array();
    out.write(whole);
    out.flush();
  }

  private static void closeQuietly(AutoCloseable closeable) {
    try {
      closeable.close();
    } catch (Exception e) {
      // The connection is being broken anyway.
    }
  }

  private static void start(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }
}
