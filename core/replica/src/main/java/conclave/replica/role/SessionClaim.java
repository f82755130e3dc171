package conclave.replica.role;

import conclave.protocol.ForwardedRequest;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.replica.tracking.SessionTable;
import java.util.Iterator;

/**
 * A learner's claim of the sessions whose connections it has kept through an election. Unlike
 * REVALIDATE, it takes no session away from another member.
 *
 * <p>It is a sync with more data, like the questions of {@link KeyForwarding}. The answer needs no
 * content: before it, the learner applies the {@code SessionMove} or the end of each refused
 * session, which closes that connection.
 */
final class SessionClaim {
  /** Differs from the kinds of {@link KeyForwarding}. */
  private static final int KIND = 3;

  private static final int HEADER_BYTES = Integer.BYTES + 1 + Long.BYTES;
  private static final int SESSIONS_PER_PACKET = 500;

  private SessionClaim() {}

  /** Claims the connected sessions, and runs a task when the leader has answered. */
  static void send(ReplicaContext context, ForwardedRequests requests, Runnable onAnswer) {
    Iterator<Long> sessions = context.sessions.connected().iterator();
    if (!sessions.hasNext()) {
      onAnswer.run();
    }
    while (sessions.hasNext()) {
      JuteWriter out = new JuteWriter();
      out.writeInt(ForwardedRequests.NO_PATH);
      out.writeByte(KIND);
      out.writeLong(context.state().lastAppliedZxid());
      for (int i = 0; i < SESSIONS_PER_PACKET && sessions.hasNext(); i++) {
        out.writeLong(sessions.next());
      }
      requests.addSync(
          out.toByteArray(), sessions.hasNext() ? reply -> {} : reply -> onAnswer.run());
    }
  }

  /** On the leader, gives a learner its sessions if a sync contains a claim. */
  static void accept(ForwardedRequest sync, long link, SessionTable sessions) {
    JuteReader in = sync.body();
    if (in.remaining() > HEADER_BYTES
        && in.readInt() == ForwardedRequests.NO_PATH
        && in.readByte() == KIND) {
      long appliedZxid = in.readLong();
      while (in.remaining() > 0) {
        sessions.claim(in.readLong(), appliedZxid, link);
      }
    }
  }
}
