package conclave.client;

import conclave.protocol.ConnectRequest;
import conclave.protocol.ConnectResponse;
import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.Extensions;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Stat;
import conclave.protocol.WatcherEvent;
import conclave.protocol.Xid;
import conclave.simulator.ClientMachine;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A production client and a faulty server on one thread with simulated time: ten minutes take
 * milliseconds. Counts the requests.
 */
public final class FaultyServerSimulation implements Machine {
  private static final long LATENCY_NANOS = 500_000;

  /** An extension that recipes don't use, so that the client sends neither others nor probes. */
  private static final Reply ANNOUNCEMENT =
      new Reply.OfData(
          Integer.toString(OpCode.GET_OWNER.code()).getBytes(StandardCharsets.US_ASCII),
          Extensions.announcement().stat());

  private static final int SESSION_TIMEOUT_MS = 30_000;
  private static final int STORM = 3_000;
  private static final long EPOCH_MS = 1_700_000_000_000L;
  private static final Stat STAT = new Stat(1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 1);

  /** The server's reaction to requests. */
  public enum Behaviour {
    /** Refuses all requests. */
    REFUSE_ALL,
    /**
     * Answers reads as if every znode existed without data and children, and refuses all other
     * requests.
     */
    REFUSE_WRITES,
    /** Answers reads as if no znode existed, and refuses all other requests. */
    REFUSE_WRITES_WITHOUT_ZNODES,
    /** Answers only the handshake. */
    SILENT,
    /** Closes the connection. */
    CLOSE_CONNECTION,
    /** Closes the connection, and has expired the session when the client reconnects. */
    EXPIRE_SESSIONS
  }

  /** Defines the server's answer to every request except heartbeats. */
  @FunctionalInterface
  public interface Script {
    /**
     * Returns the answer; null closes the connection and expires the session.
     *
     * @param path empty for a transaction
     */
    @Nullable Response respond(OpCode op, String path);
  }

  /** An answer. The body is ignored if there is an error. */
  public record Response(ErrorCode error, Reply body) {
    public static Response of(Reply body) {
      return new Response(ErrorCode.OK, body);
    }

    /** A successful answer to a request whose result the test doesn't need. */
    public static Response done(OpCode op) {
      return of(FaultyServerSimulation.done(op));
    }

    public static Response refused(ErrorCode error) {
      return new Response(error, Reply.NOTHING);
    }
  }

  private record Task(long atNanos, long order, Runnable what) {}

  private final Behaviour behaviour;
  private final ErrorCode error;
  private final @Nullable Script script;
  private final Random random = new Random(7);
  private final PriorityQueue<Task> agenda =
      new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::order));
  private final Map<OpCode, Integer> requests = new EnumMap<>(OpCode.class);
  private long nowNanos;
  private long order;
  private long zxid;
  private int count;
  private @Nullable Conversation latest;

  public FaultyServerSimulation(Behaviour behaviour, ErrorCode error) {
    this(behaviour, error, null);
  }

  /** Creates a simulation whose server answers by a script. */
  public FaultyServerSimulation(Script script) {
    this(Behaviour.EXPIRE_SESSIONS, ErrorCode.OK, script);
  }

  private FaultyServerSimulation(Behaviour behaviour, ErrorCode error, @Nullable Script script) {
    this.behaviour = behaviour;
    this.error = error;
    this.script = script;
  }

  /** Connects a client. This always succeeds. */
  public ConclaveClient connect() {
    CompletableFuture<ConclaveClient> client =
        MachineClient.connect(
            this,
            "10.0.0.1:2181",
            ClientOptions.defaults().withSessionTimeoutMs(SESSION_TIMEOUT_MS));
    pass(Duration.ofSeconds(1));
    return client.join();
  }

  /**
   * Advances the time and runs all tasks that are due. Stops early if the client floods the server
   * with requests.
   */
  public void pass(Duration time) {
    long end = nowNanos + time.toNanos();
    while (count < STORM && !agenda.isEmpty() && agenda.peek().atNanos() <= end) {
      Task next = agenda.remove();
      nowNanos = Math.max(nowNanos, next.atNanos());
      next.what().run();
    }
    nowNanos = end;
  }

  /** Sends a watch event. */
  public void notify(EventType type, String path) {
    Conversation current = Objects.requireNonNull(latest);
    current.answer(out -> {
      new ReplyHeader(Xid.NOTIFICATION, -1, 0).write(out);
      new WatcherEvent(type.code(), 3, path).write(out);
    });
  }

  /** The number of received requests of each kind, including handshakes but not heartbeats. */
  public Map<OpCode, Integer> requests() {
    return Map.copyOf(requests);
  }

  @Override
  public long nanoTime() {
    return nowNanos;
  }

  @Override
  public long currentTimeMs() {
    return EPOCH_MS + nowNanos / 1_000_000;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public void after(long delayNanos, Runnable task) {
    agenda.add(new Task(nowNanos + Math.max(1, delayNanos), order++, task));
  }

  @Override
  public ClientMachine.Connection connect(int server, ClientMachine.Receiver socket) {
    Conversation conversation = new Conversation(socket);
    latest = conversation;
    after(LATENCY_NANOS, conversation::begin);
    return conversation;
  }

  /** The server's side of one connection. */
  private final class Conversation implements ClientMachine.Connection {
    private final ClientMachine.Receiver client;
    private final ByteArrayOutputStream unread = new ByteArrayOutputStream();
    private boolean greeted;
    private boolean over;

    Conversation(ClientMachine.Receiver client) {
      this.client = client;
    }

    void begin() {
      if (!over) {
        client.connected();
      }
    }

    @Override
    public void send(byte[] bytes) {
      unread.writeBytes(bytes);
      ByteBuffer all = ByteBuffer.wrap(unread.toByteArray());
      while (all.remaining() >= 4 && all.remaining() >= 4 + all.getInt(all.position())) {
        byte[] frame = new byte[all.getInt()];
        all.get(frame);
        read(new JuteReader(frame));
      }
      unread.reset();
      unread.write(all.array(), all.position(), all.remaining());
    }

    private void read(JuteReader frame) {
      if (!greeted) {
        greeted = true;
        ConnectRequest hello = ConnectRequest.read(frame);
        requests.merge(OpCode.CREATE_SESSION, 1, Integer::sum);
        count++;
        if (behaviour == Behaviour.EXPIRE_SESSIONS && hello.sessionId() != 0) {
          answer(out -> new ConnectResponse(0, 0, 0, new byte[16], false).write(out));
          after(2 * LATENCY_NANOS, this::closeConnection);
          return;
        }
        long session = hello.sessionId() == 0 ? ++zxid : hello.sessionId();
        answer(out ->
            new ConnectResponse(0, SESSION_TIMEOUT_MS, session, new byte[16], false).write(out));
        return;
      }
      int xid = frame.readInt();
      OpCode op = OpCode.of(frame.readInt());
      if (behaviour == Behaviour.SILENT) {
        return;
      }
      if (op == OpCode.PING || op == OpCode.CLOSE_SESSION || xid == Xid.SET_WATCHES) {
        reply(xid, ErrorCode.OK, Reply.NOTHING);
        if (op == OpCode.CLOSE_SESSION) {
          after(2 * LATENCY_NANOS, this::closeConnection);
        }
        return;
      }
      boolean hasPath = op == OpCode.GET_DATA || script != null && op != OpCode.MULTI;
      String path = hasPath ? frame.readString() : "";
      if (path.equals(Extensions.PATH)) {
        reply(xid, ErrorCode.OK, ANNOUNCEMENT);
        return;
      }
      requests.merge(op, 1, Integer::sum);
      count++;
      if (script != null) {
        Response response = script.respond(op, path);
        if (response == null) {
          after(LATENCY_NANOS, this::closeConnection);
        } else {
          reply(xid, response.error(), response.body());
        }
        return;
      }
      Reply read = behaviour == Behaviour.REFUSE_WRITES ? reading(op) : null;
      boolean sync = op == OpCode.SYNC || op == OpCode.ADD_WATCH || op == OpCode.REMOVE_WATCHES;
      if (behaviour == Behaviour.CLOSE_CONNECTION || behaviour == Behaviour.EXPIRE_SESSIONS) {
        after(LATENCY_NANOS, this::closeConnection);
      } else if (read != null) {
        reply(xid, ErrorCode.OK, read);
      } else if (behaviour == Behaviour.REFUSE_WRITES_WITHOUT_ZNODES
          && (sync || reading(op) != null)) {
        boolean done = sync;
        reply(xid, done ? ErrorCode.OK : ErrorCode.NO_NODE, done ? done(op) : Reply.NOTHING);
      } else {
        reply(xid, error, Reply.NOTHING);
      }
    }

    private void reply(int xid, ErrorCode code, Reply body) {
      long at = ++zxid;
      answer(out -> {
        new ReplyHeader(xid, at, code.code()).write(out);
        if (code == ErrorCode.OK) {
          body.write(out);
        }
      });
    }

    private void answer(Consumer<JuteWriter> body) {
      JuteWriter out = new JuteWriter();
      out.writeInt(0);
      body.accept(out);
      out.putInt(0, out.length() - 4);
      byte[] bytes = out.toByteArray();
      after(
          LATENCY_NANOS,
          () -> {
            if (!over) {
              client.received(bytes);
            }
          });
    }

    private void closeConnection() {
      if (!over) {
        over = true;
        client.closed();
      }
    }

    @Override
    public void close() {
      over = true;
    }
  }

  private static Reply done(OpCode op) {
    return switch (op) {
      case SYNC -> new Reply.OfPath("/");
      case ADD_WATCH -> new Reply.OfNumber(0);
      default -> Reply.NOTHING;
    };
  }

  /** The answer to a read; null for other requests. */
  private static Reply reading(OpCode op) {
    return switch (op) {
      case EXISTS -> new Reply.OfStat(STAT);
      case GET_DATA -> new Reply.OfData(new byte[0], STAT);
      case GET_CHILDREN -> new Reply.OfNames(List.of());
      case GET_CHILDREN2 -> new Reply.OfNamesAndStat(List.of(), STAT);
      case SYNC, ADD_WATCH, REMOVE_WATCHES -> done(op);
      default -> null;
    };
  }
}
