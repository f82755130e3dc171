package conclave.harness;

import conclave.protocol.OpCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A proxy between ZooKeeper clients and a server that counts requests, and disturbs a chosen one.
 * What a client sends by itself, such as handshakes, pings and restored watches, doesn't count.
 * Thread-safe.
 *
 * <p>For faults that don't depend on a request, use {@code conclave.testkit.Relay}.
 */
public final class FrameRelay implements AutoCloseable {
  private static final int NO_XID = Integer.MIN_VALUE;
  private static final int CONNECT_LIMIT_MS = 5_000;

  /** The fault of a chosen request. Earlier replies and events reach the client. */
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

  /** Where a cut hits a request. From then on, nothing else passes in either direction. */
  public enum Where {
    /** The server doesn't receive the request. */
    BEFORE_THE_SERVER(Fault.REQUEST_LOST),
    /** The server carries out the request, but the client doesn't receive the reply. */
    BEFORE_THE_CLIENT(Fault.ANSWER_LOST);

    private final Fault fault;

    Where(Fault fault) {
      this.fault = fault;
    }
  }

  /**
   * A fault that waits for its request.
   *
   * @param request the value of {@link #requests} that triggers it; 0 if {@code op} does
   * @param cuts whether all other frames are dropped from that request on
   * @param refuses whether new connections are refused from that request on
   */
  private record Plan(
      int request, @Nullable OpCode op, Fault fault, boolean cuts, boolean refuses) {}

  private final ServerSocket listening;
  private final IntSupplier serverPort;
  private final List<Conversation> conversations = new CopyOnWriteArrayList<>();
  private volatile Consumer<OpCode> before = op -> {};

  private @Nullable Plan plan;
  private boolean occurred;
  private boolean refusing;
  private int requests;

  /** Opens a relay to a loopback port, which it asks for at every new connection. */
  public FrameRelay(IntSupplier serverPort) {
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

  /** Disturbs the n-th request from this call, counted from 1, once. */
  public synchronized void injectAt(int nth, Fault fault) {
    replacePlan(new Plan(requests + nth, null, fault, false, false));
  }

  /**
   * Breaks the connection at the n-th request from this call, counted from 1.
   *
   * @param stay whether the client can't reconnect until {@link #open}
   */
  public synchronized void cutAt(int nth, Where where, boolean stay) {
    replacePlan(new Plan(requests + nth, null, where.fault, true, stay));
  }

  /** Breaks the connection at the next request of this kind, like {@link #cutAt}. */
  public synchronized void cutAtNext(OpCode op, Where where, boolean stay) {
    replacePlan(new Plan(0, op, where.fault, true, stay));
  }

  private void replacePlan(Plan next) {
    plan = next;
    occurred = false;
  }

  /**
   * Runs a task before each request. The server receives the request when the task has returned.
   */
  public void beforeEach(Consumer<OpCode> task) {
    before = task;
  }

  /** Whether the chosen fault leaves a connection open without forwarding anything. */
  public synchronized boolean stalls() {
    return plan != null && plan.fault() == Fault.ANSWER_STALLED;
  }

  /** Whether the chosen fault has occurred. */
  public synchronized boolean hasOccurred() {
    return occurred;
  }

  /** The number of requests so far, including disturbed ones. */
  public synchronized int requests() {
    return requests;
  }

  /** Closes all connections; new ones are accepted. */
  public void cut() {
    conversations.forEach(Conversation::end);
  }

  /** Closes all connections and refuses new ones until {@link #open}. */
  public void refuse() {
    synchronized (this) {
      refusing = true;
    }
    cut();
  }

  /** Accepts connections again, and cancels a cut that hasn't occurred. */
  public synchronized void open() {
    refusing = false;
    if (plan != null && plan.cuts()) {
      plan = null;
    }
  }

  @Override
  public void close() {
    closeQuietly(listening);
    cut();
  }

  private synchronized boolean isRefusing() {
    return refusing || listening.isClosed();
  }

  /** Counts a request, and returns its fault or null. */
  private synchronized @Nullable Plan count(OpCode op) {
    requests++;
    if (plan == null || occurred || (plan.request() != requests && plan.op() != op)) {
      return null;
    }
    occurred = true;
    refusing |= plan.refuses();
    return plan;
  }

  private void accept() {
    while (!listening.isClosed()) {
      try {
        connect(listening.accept());
      } catch (IOException e) {
        // The relay was closed, or the server is down and the client's connection was closed.
        continue;
      }
    }
  }

  private void connect(Socket client) throws IOException {
    if (isRefusing()) {
      client.close();
      return;
    }
    Conversation conversation;
    try {
      client.setTcpNoDelay(true);
      Socket server = FrameSocket.connectSocket(serverPort.getAsInt(), 0, CONNECT_LIMIT_MS);
      server.setSoTimeout(0);
      conversation = new Conversation(new FrameSocket(client), new FrameSocket(server));
    } catch (IOException e) {
      client.close();
      throw e;
    }
    conversations.add(conversation);
    if (isRefusing()) {
      // refuse() may have closed all other connections since this one was accepted.
      conversation.end();
    }
    start(conversation::forwardRequests, "frame-relay-requests");
    start(conversation::forwardReplies, "frame-relay-replies");
  }

  /** A client's connection and the corresponding one to the server. */
  private final class Conversation {
    private final FrameSocket client;
    private final FrameSocket server;

    /** The request at whose reply the connection ends. */
    private volatile int lostXid = NO_XID;

    private volatile boolean dropsRequests;
    private volatile boolean dropsReplies;
    private volatile boolean stalls;

    Conversation(FrameSocket client, FrameSocket server) {
      this.client = client;
      this.server = server;
    }

    void forwardRequests() {
      try {
        server.sendFrame(client.readFrame());
        boolean open = true;
        while (open) {
          byte[] request = client.readFrame();
          open = dropsRequests || forward(request);
        }
      } catch (IOException closed) {
        return;
      } finally {
        end();
      }
    }

    /** Returns false if the connection must end. */
    private boolean forward(byte[] request) throws IOException {
      ByteBuffer header = ByteBuffer.wrap(request);
      int xid = header.getInt();
      OpCode op = xid > 0 ? OpCode.of(header.getInt()) : null;
      if (op != null) {
        before.accept(op);
        Plan due = count(op);
        if (due != null && !disturb(xid, request, due)) {
          return false;
        }
      }
      server.sendFrame(request);
      return true;
    }

    /** Returns whether the server receives the whole request. */
    private boolean disturb(int xid, byte[] request, Plan due) throws IOException {
      return switch (due.fault()) {
        case REQUEST_LOST -> false;
        case REQUEST_TORN -> {
          server.sendBytes(FrameSocket.frame(request), 0, Integer.BYTES + request.length / 2);
          yield false;
        }
        case ANSWER_LOST, ANSWER_STALLED -> {
          stalls = due.fault() == Fault.ANSWER_STALLED;
          dropsRequests = due.cuts();
          dropsReplies = due.cuts();
          lostXid = xid;
          yield true;
        }
      };
    }

    void forwardReplies() {
      try {
        client.sendFrame(server.readFrame());
        while (true) {
          byte[] reply = server.readFrame();
          if (ByteBuffer.wrap(reply).getInt() == lostXid) {
            if (!stalls) {
              return;
            }
            dropsReplies = true;
          }
          if (!dropsReplies) {
            client.sendFrame(reply);
          }
        }
      } catch (IOException closed) {
        return;
      } finally {
        end();
      }
    }

    void end() {
      closeQuietly(client);
      closeQuietly(server);
      conversations.remove(this);
    }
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
