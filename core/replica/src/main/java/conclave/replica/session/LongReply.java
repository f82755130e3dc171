package conclave.replica.session;

import conclave.protocol.JuteWriter;
import conclave.replica.admission.ReplyMemory;
import conclave.replica.admission.UnreadBytes;
import conclave.state.CapturedReply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A session's reply that needs reserved memory. It waits for that, and then leaves in pieces, as
 * fast as the client reads. Later frames wait behind it. Belongs to the event loop.
 */
final class LongReply {
  /** The memory of a waiting frame beside its bytes. */
  private static final int HELD_FRAME_BYTES = 64;

  private final ClientSession session;
  private final SessionLoop loop;
  private final ClientLink link;
  private final ReplyMemory.Reservation memory;
  private final long sinceNanos;
  private final List<Runnable> held = new ArrayList<>();
  private long heldBytes;

  /** What the read waits for; 0 if it doesn't wait. */
  private long wantedBytes;

  /** Limits the number of long lists whose pieces fill their sockets' buffers. */
  private long bufferBytes;

  private @Nullable CapturedReply body;

  LongReply(ClientSession session, SessionLoop loop) {
    this.session = session;
    this.loop = loop;
    this.link = session.link();
    this.memory = loop.admission().unread().replies().newReservation();
    this.sinceNanos = loop.nowNanos();
  }

  /** Reserves the memory for a capture, or begins to wait for it and returns false. */
  boolean tryReserve(long captureBytes) {
    bufferBytes = loop.settings().pieceBytes();
    wantedBytes = memory.tryResize(captureBytes + bufferBytes) ? 0 : captureBytes;
    return wantedBytes == 0;
  }

  /** Whether further waiting for memory is of no use. */
  boolean isHopeless() {
    return isTooLarge() || loop.nowNanos() - sinceNanos > session.timeoutMs() * 1_000_000L;
  }

  boolean isTooLarge() {
    return wantedBytes + bufferBytes > loop.admission().unread().replies().largestBytes();
  }

  boolean isSending() {
    return body != null;
  }

  /** Sends the first piece, which begins with {@code header}, and as many more as possible. */
  void begin(JuteWriter header, CapturedReply reply) {
    int frameBytes = Math.toIntExact(header.length() + reply.remainingBytes());
    header.putInt(0, frameBytes - Integer.BYTES);
    body = reply;
    session.tenant().sent(frameBytes, loop.nowNanos());
    link.beginPieces(frameBytes);
    sendPiece(header, reply);
    proceed();
  }

  /** Sends pieces until the client falls behind or the turn ends. */
  void proceed() {
    while (body != null
        && !link.isBackedUp()
        && !loop.isPaused()
        && !session.requests().mustWaitForTurn()) {
      sendPiece(loop.scratch(), body);
    }
  }

  private void sendPiece(JuteWriter out, CapturedReply reply) {
    reply.write(out, loop.settings().pieceBytes());
    loop.charge(session, out.length());
    link.sendPiece(out.array(), out.length());
    // Sending may have closed the connection.
    if (body != null && reply.remainingBytes() == 0) {
      session.endLongReply();
      link.occupy(-heldBytes);
      held.forEach(Runnable::run);
    }
  }

  /** Sends a frame after the last piece. */
  void hold(int frameBytes, Runnable send) {
    long bytes = HELD_FRAME_BYTES + 2L * frameBytes;
    held.add(send);
    heldBytes += bytes;
    link.occupy(bytes);
  }

  /** Ends the wait for memory, or charges what the reply retains. Call every few milliseconds. */
  void check() {
    if (body != null) {
      long bytes = body.memoryBytes();
      if (bytes > loop.unreservedBytes() && !memory.tryResize(bytes + bufferBytes)) {
        releaseZnodes(body);
      }
    } else if (wantedBytes > 0 && (tryReserve(wantedBytes) || isHopeless())) {
      session.requests().retryRead();
    }
  }

  /** A frame that has begun can't be refused, but its rest may be smaller than its old znodes. */
  private void releaseZnodes(CapturedReply reply) {
    UnreadBytes unread = loop.admission().unread();
    if (reply.remainingBytes() > unread.freeBytes() || loop.isPaused()) {
      link.reportClosing(
          "a client that reads a long reply too slowly: it keeps %s bytes of changed znodes, which don't fit into %s"
              .formatted(reply.memoryBytes(), unread.setting()));
      link.close();
      return;
    }
    while (body != null) {
      sendPiece(loop.scratch(), reply);
    }
    loop.ready(session);
  }

  void release() {
    body = null;
    wantedBytes = 0;
    memory.close();
  }
}
