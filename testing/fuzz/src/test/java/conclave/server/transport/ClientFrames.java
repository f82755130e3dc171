package conclave.server.transport;

import static conclave.fuzz.Samples.bytes;
import static conclave.fuzz.Samples.encode;

import conclave.fuzz.Samples;
import conclave.fuzz.Target;
import conclave.protocol.ChildFilter;
import conclave.protocol.ConnectRequest;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.LoggedTxn;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import conclave.state.StateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The bytes of a ZooKeeper client's connection. Decoded requests run on a tree, because paths, ACLs
 * and quotas are parsed there.
 */
public final class ClientFrames implements Target {
  private static final int MAX_FRAME_BYTES = 1 << 20;

  @Override
  public List<byte[]> seeds() {
    List<String> paths = List.of("/a");
    List<Request> others =
        List.of(
            new Request.Exists("/a", true),
            new Request.GetAcl("/a"),
            new Request.GetOwner("/a"),
            new Request.GetEphemerals("/a"),
            new Request.GetAllChildrenNumber("/"),
            new Request.GetChildrenPage("/", false, "a", 2, true),
            new Request.MultiRead(
                List.of(
                    new Request.GetData("/a", false),
                    new Request.GetChildren(OpCode.GET_CHILDREN2, "/", true),
                    new Request.ListRecursive("/", 9),
                    new Request.FilteredList(
                        OpCode.LIST_WITH_DATA, "/", false, ChildFilter.ALL, true, true))),
            new Request.Multi(
                List.of(
                    new Request.CheckNotExists("/b", -1),
                    new Request.TryRemove("/b", -1),
                    Samples.create(OpCode.CREATE_IF_NOT_EXISTS, "/a/b", "", 0),
                    new Request.RemoveRecursive("/a", 9))),
            new Request.CheckStat("/a", -1, new Stat(2, 2, -1, -1, 0, 0, 0, 0, 1, 0, 2)),
            new Request.SetWatches(OpCode.SET_WATCHES2, 1, paths, paths, paths, paths, paths),
            new Request.AddWatch("/a", 1),
            new Request.Watches(OpCode.REMOVE_WATCHES, "/a", 3),
            new Request.Auth(0, "digest", bytes("u:p")),
            new Request.Sasl(bytes("token")),
            new Request.Reconfig("server.4=h:1:2;3", "1", null, -1));
    List<byte[]> seeds = new ArrayList<>();
    seeds.add(connection(Samples.WRITES.subList(1, Samples.WRITES.size())));
    others.forEach(request -> seeds.add(connection(List.of(Samples.WRITES.get(1), request))));
    return seeds;
  }

  private static byte[] connection(List<Request> requests) {
    JuteWriter out = new JuteWriter(64);
    out.writeBuffer(encode(new ConnectRequest(0, 0, 30_000, 0, new byte[16], false)::write));
    for (Request request : requests) {
      out.writeBuffer(
          encode(frame -> {
            frame.writeInt(1);
            frame.writeInt(request.op().code());
            request.write(frame);
          }));
    }
    return out.toByteArray();
  }

  @Override
  public boolean accepts(byte[] input) {
    Connection connection = new Connection();
    FrameAssembler frames = new FrameAssembler(connection);
    frames.take(Arrays.copyOf(input, input.length / 2));
    frames.take(Arrays.copyOfRange(input, input.length / 2, input.length));
    return connection.isOpen && !frames.isWaiting();
  }

  private static final class Connection implements FrameAssembler.Receiver {
    private final StateMachine state = new StateMachine(Samples.CONFIG);
    private boolean isOpen = true;

    @Override
    public boolean isOpen() {
      return isOpen;
    }

    @Override
    public boolean acceptsFrames() {
      return isOpen;
    }

    @Override
    public boolean frameBegins(int length, byte[] bytes, int offset, int end) {
      FrameStart.read(bytes, offset, end);
      isOpen = length >= 0 && length <= MAX_FRAME_BYTES;
      return isOpen;
    }

    @Override
    public void frame(byte[] bytes, int offset, int length) {
      Request request = decode(new JuteReader(bytes, offset, length));
      if (request == null) {
        isOpen = false;
      } else if (request.op().isRead()) {
        if (request.op() != OpCode.WHO_AM_I && request.op() != OpCode.CHECK_WATCHES) {
          state.captureBytes(request, Samples.CALLER);
          state.read(request, Samples.CALLER, new JuteWriter(64));
        }
      } else if (request.op().isOrdered() && request.op() != OpCode.SYNC) {
        // Followers and the next start must be able to read the transaction.
        LoggedTxn.read(new JuteReader(encode(Samples.commit(state, request)::write)));
        if (state.digestMismatches() > 0) {
          throw new AssertionError("Digest mismatch after " + request);
        }
      }
    }

    private Request decode(JuteReader in) {
      try {
        if (state.lastAppliedZxid() == 0) {
          return new Request.CreateSession(ConnectRequest.read(in).timeoutMs());
        }
        in.readInt();
        OpCode op = OpCode.of(in.readInt());
        return op != null && op.isClientRequest() ? Request.read(op, in) : null;
      } catch (MalformedRecordException refusal) {
        return null;
      }
    }
  }
}
