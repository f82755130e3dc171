package conclave.simulator;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.Request;
import conclave.protocol.Xid;
import conclave.simulator.HistoryChecker.Call;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One connection of a {@link SimulatedClient}, or an attempt to connect. */
final class ClientConnection implements Network.Handler {
  private final SimulatedClient client;
  private final Scheduler scheduler;
  final int server;
  final long openedUs;
  Network.@Nullable End end;

  /** Whether the client has a session on this connection. */
  boolean established;

  /** Whether the server has announced ClickHouse Keeper's writes on this connection. */
  boolean hasKeeperWrites;

  /** Whether the server has no leader. */
  boolean readOnly;

  /** Requests without a reply. */
  final ArrayDeque<Call> calls = new ArrayDeque<>();

  /** The times of unanswered pings. */
  final ArrayDeque<Long> pingsUs = new ArrayDeque<>();

  /** The zxid of the newest reply. */
  long repliedZxid;

  long receivedUs;
  long sentUs;

  ClientConnection(SimulatedClient client, Scheduler scheduler, int server) {
    this.client = client;
    this.scheduler = scheduler;
    this.server = server;
    this.openedUs = scheduler.nowUs();
    this.receivedUs = scheduler.nowUs();
    this.sentUs = scheduler.nowUs();
  }

  @Override
  public void received(Object message) {
    receivedUs = scheduler.nowUs();
    byte[] frame = (byte[]) message;
    client.received(this, new JuteReader(frame, Integer.BYTES, frame.length - Integer.BYTES));
  }

  @Override
  public void closed() {
    client.closed(this);
  }

  /** Sends a frame. */
  void send(Consumer<JuteWriter> body) {
    sentUs = scheduler.nowUs();
    if (end != null) {
      JuteWriter frame = new JuteWriter();
      frame.writeInt(0);
      body.accept(frame);
      frame.putInt(0, frame.length() - Integer.BYTES);
      end.send(frame.toByteArray(), 100);
    }
  }

  void send(int xid, Request request) {
    send(out -> {
      out.writeInt(xid);
      out.writeInt(request.op().code());
      request.write(out);
    });
  }

  /** See {@link Network.End#end(boolean)}. Does nothing to an attempt to connect. */
  void end(boolean silently) {
    if (end != null) {
      end.end(silently);
    }
  }

  void ping() {
    pingsUs.addLast(scheduler.nowUs());
    send(Xid.PING, new Request.Ping());
  }
}
