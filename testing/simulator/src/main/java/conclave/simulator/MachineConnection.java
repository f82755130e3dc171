package conclave.simulator;

import conclave.protocol.BigEndian;
import conclave.protocol.ConnectRequest;
import conclave.protocol.EventType;
import conclave.protocol.JuteReader;
import conclave.protocol.OpCode;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Request;
import conclave.protocol.SessionPassword;
import conclave.protocol.WatcherEvent;
import conclave.protocol.Xid;
import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * One connection of a {@link ClientMachine}. The process sends and receives bytes, cut anywhere;
 * the member sends and receives whole frames.
 */
final class MachineConnection implements ClientMachine.Connection, Network.Handler {
  private static final int INT = 4;

  private final ClientMachine machine;
  private final int process;
  private final ClientMachine.Receiver receiver;
  private final SplittableRandom random;
  private Network.@Nullable End end;
  private byte[] unread = new byte[0];
  private boolean hasSentHandshake;
  private boolean closed;

  MachineConnection(ClientMachine machine, int process, ClientMachine.Receiver receiver) {
    this.machine = machine;
    this.process = process;
    this.receiver = receiver;
    this.random = machine.random().split();
  }

  boolean isClosed() {
    return closed;
  }

  /** The attempt to connect has succeeded, or failed if there is no end. */
  Network.@Nullable Handler connected(Network.@Nullable End established) {
    if (closed) {
      return null;
    }
    end = established;
    if (established == null) {
      closed = true;
      machine.run(process, receiver::refused);
      return null;
    }
    runIfOpen(receiver::connected);
    return this;
  }

  private void runIfOpen(Runnable task) {
    machine.run(
        process,
        () -> {
          if (!closed) {
            task.run();
          }
        });
  }

  // --- from the process

  @Override
  public void send(byte[] bytes) {
    if (closed) {
      return;
    }
    byte[] all = Arrays.copyOf(unread, unread.length + bytes.length);
    System.arraycopy(bytes, 0, all, unread.length, bytes.length);
    int start = 0;
    while (all.length - start >= INT) {
      int length = BigEndian.getInt(all, start);
      if (all.length - start - INT < length) {
        break;
      }
      sendFrame(Arrays.copyOfRange(all, start, start + INT + length), length);
      start += INT + length;
    }
    unread = Arrays.copyOfRange(all, start, all.length);
  }

  private void sendFrame(byte[] frame, int length) {
    Network.End to = Objects.requireNonNull(end, "not connected");
    if (!hasSentHandshake) {
      hasSentHandshake = true;
      ConnectRequest request = ConnectRequest.read(new JuteReader(frame, INT, length));
      long session = request.sessionId();
      if (session != 0 && !SessionPassword.matches(session, request.passwd())) {
        to.close();
        machine.fail("a client sends the password of its session", request.toString());
        return;
      }
    } else {
      machine.log(() -> "requests " + brief(new JuteReader(frame, INT, length)));
    }
    to.send(frame, length);
  }

  private static String brief(JuteReader in) {
    int xid = in.readInt();
    OpCode op = Objects.requireNonNull(OpCode.of(in.readInt()));
    return xid + " " + op + (Request.read(op, in) instanceof Request.OfPath of ? of.path() : "");
  }

  @Override
  public void close() {
    end(false);
  }

  /**
   * The process closes the connection, or has crashed.
   *
   * @param silently whether the server isn't notified
   */
  void end(boolean silently) {
    closed = true;
    if (end != null) {
      end.end(silently);
    }
  }

  /** Breaks the connection; both sides are notified. */
  void interrupt() {
    if (!closed && end != null) {
      end(false);
      machine.run(process, receiver::closed);
    }
  }

  // --- from the member

  @Override
  public void received(Object message) {
    if (closed) {
      return;
    }
    byte[] frame = (byte[]) message;
    reportEvent(new JuteReader(frame, INT, frame.length - INT));
    int cut = random.nextInt(8) == 0 ? random.nextInt(frame.length) : 0;
    if (cut > 0) {
      byte[] head = Arrays.copyOf(frame, cut);
      runIfOpen(() -> receiver.received(head));
    }
    byte[] rest = Arrays.copyOfRange(frame, cut, frame.length);
    runIfOpen(() -> receiver.received(rest));
  }

  private void reportEvent(JuteReader in) {
    if (in.readInt() == Xid.NOTIFICATION) {
      in.skip(ReplyHeader.LENGTH - INT);
      WatcherEvent event = WatcherEvent.read(in);
      EventType type = Objects.requireNonNull(EventType.of(event.type()));
      machine.workload().notified(machine, type, event.path());
    }
  }

  @Override
  public void closed() {
    runIfOpen(() -> {
      closed = true;
      receiver.closed();
    });
  }
}
