package conclave.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.keyspace.Limits;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.JuteWriter;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.state.Caller;
import conclave.state.EventSink;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The values from which the targets encode their seeds. */
public final class Samples {
  public static final StateConfig CONFIG = StateConfig.DEFAULT.withExtendedTypes(true);
  public static final Caller CALLER = new Caller(7, 1, List.of(new Id("ip", "127.0.0.1")));
  private static final List<Acl> ACL =
      List.of(new Acl(31, new Id("ip", "127.0.0.0/8")), new Acl(1, new Id("digest", "u:p")));

  /** Each succeeds after those before it. */
  public static final List<Request> WRITES =
      List.of(
          new Request.CreateSession(30_000),
          create(OpCode.CREATE, "/a", "x", 0),
          create(OpCode.CREATE2, "/a/e", "x", 3),
          create(OpCode.CREATE_CONTAINER, "/c", "", 4),
          create(OpCode.CREATE_TTL, "/t", "", 5),
          create(OpCode.CREATE, "/zookeeper/quota/a", "", 0),
          create(OpCode.CREATE, "/zookeeper/quota/a/zookeeper_limits", "count=9,bytes=99", 0),
          create(OpCode.CREATE, "/zookeeper/quota/a/zookeeper_stats", "count=0,bytes=0", 0),
          new Request.SetAcl("/a", ACL, -1),
          new Request.Multi(
              List.of(
                  new Request.Check("/a", 0),
                  new Request.SetData("/a", bytes("y"), 0),
                  create(OpCode.CREATE, "/c/d", "", 0))),
          new Request.Delete("/c/d", -1),
          new Request.CloseSession());

  private Samples() {}

  public static Request create(OpCode op, String path, String data, int flags) {
    return new Request.Create(op, path, bytes(data), ACL, flags, 1000);
  }

  /** Applies all sample writes, and returns their transactions. */
  public static List<LoggedTxn> fill(StateMachine state) {
    List<LoggedTxn> log = new ArrayList<>();
    WRITES.forEach(write -> log.add(commit(state, write)));
    for (conclave.keyspace.Request write : KeySamples.WRITES) {
      long zxid = state.lastAppliedZxid() + 1;
      LoggedTxn txn = state.keys().prepare(write, Limits.DEFAULT, CALLER, zxid, 1000).txn();
      state.apply(txn, EventSink.NONE);
      log.add(txn);
    }
    return log;
  }

  /** Returns the content after a byte that selects its parser. */
  public static byte[] tagged(int tag, byte[] content) {
    return ByteBuffer.allocate(1 + content.length).put((byte) tag).put(content).array();
  }

  /** Prepares and applies a write. */
  public static LoggedTxn commit(StateMachine state, Request write) {
    LoggedTxn txn = state.prepare(write, CALLER, state.lastAppliedZxid() + 1, 1000);
    state.apply(txn, EventSink.NONE);
    return txn;
  }

  public static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  public static byte[] encode(Consumer<JuteWriter> content) {
    JuteWriter out = new JuteWriter(64);
    content.accept(out);
    return out.toByteArray();
  }
}
