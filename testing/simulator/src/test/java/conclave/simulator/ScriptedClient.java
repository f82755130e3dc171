package conclave.simulator;

import conclave.protocol.ConnectRequest;
import conclave.protocol.ConnectResponse;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.Request;
import conclave.protocol.SessionPassword;
import java.util.function.Consumer;

/** A session that sends only what a test orders. It never pings or reconnects by itself. */
final class ScriptedClient implements Network.Handler {
  private Network.End end;
  long session;
  int replies;

  /** Begins to open a session at that member. */
  void connect(Member member, int timeoutMs) {
    Network network = member.host().ensemble.network();
    network.connect(
        network.add(new Network.Listener() {}),
        member.index(),
        SimulatedHost.CLIENT_PORT,
        opened -> {
          end = opened;
          send(
              new ConnectRequest(0, 0, timeoutMs, 0, new byte[SessionPassword.LENGTH], false)
                  ::write);
          return this;
        });
  }

  void send(int xid, Request request) {
    send(out -> {
      out.writeInt(xid);
      out.writeInt(request.op().code());
      request.write(out);
    });
  }

  private void send(Consumer<JuteWriter> body) {
    JuteWriter frame = new JuteWriter();
    frame.writeInt(0);
    body.accept(frame);
    frame.putInt(0, frame.length() - Integer.BYTES);
    end.send(frame.toByteArray(), frame.length());
  }

  @Override
  public void received(Object message) {
    byte[] frame = (byte[]) message;
    if (session == 0) {
      JuteReader in = new JuteReader(frame, Integer.BYTES, frame.length - Integer.BYTES);
      session = ConnectResponse.read(in).sessionId();
    } else {
      replies++;
    }
  }

  @Override
  public void closed() {}
}
