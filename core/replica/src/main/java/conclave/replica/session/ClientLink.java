package conclave.replica.session;

import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.security.SessionBinding;
import conclave.replica.Submission;
import conclave.state.WatchEvent;

/** The connection under a {@link ClientSession}. Called on the session's event loop. */
public interface ClientLink {

  /**
   * Sends a reply.
   *
   * @param frame valid only during the call
   * @param length of the frame, which begins with the length of the rest
   */
  void sendReply(byte[] frame, int length);

  /** A reply of this length follows in pieces, with nothing between them. */
  void beginPieces(int frameBytes);

  /**
   * Sends the next piece at once.
   *
   * @param piece valid only during the call
   */
  void sendPiece(byte[] piece, int length);

  /**
   * Counts memory that this client occupies or, if negative, releases. May close the connection.
   */
  default void occupy(long bytes) {}

  /** Sends an event. */
  void sendEvent(WatchEvent event, byte[] frame);

  /** Whether the client leaves its replies unread, so that more of them would only fill memory. */
  boolean isBackedUp();

  /** The session accepts frames again; see {@link ClientSession#acceptsFrames}. */
  void resume();

  /** Closes the connection when what was sent has left. */
  void closeAfterReplies();

  /** Closes the connection without a reply. The client tries another server. */
  void close();

  /**
   * Closes the connection of a client that has closed its side. Unlike after {@link #close}, its
   * remaining writes are executed: see {@link ClientSession#disconnected}.
   */
  void closeAfterClient();

  /** Logs why the connection is closed, and closes it after the replies. */
  default void refuse(String why) {
    reportClosing(why);
    closeAfterReplies();
  }

  /**
   * Answers a request of the type AUTH or SASL, with {@link ClientSession#replyToAuthentication}.
   */
  void authenticate(int xid, Request request);

  /** Returns the present rule for the ids and passwords of sessions. */
  default SessionBinding sessionBinding() {
    return SessionBinding.NONE;
  }

  // --- logs and figures

  /** Logs why the connection is being closed. */
  default void reportClosing(String why) {}

  /** Logs why a request was refused. */
  default void reportRefusal(String why) {}

  /** A read or a write was answered. */
  default void answered(boolean isWrite, OpCode op, int xid, long zxid, long receivedNanos) {}

  /** The last reply was to a read of that path. */
  default void read(String path) {}

  /** The last reply has answered this multi-read. */
  default void read(Request.MultiRead multi) {}

  /** The reply to a read was sent, or its first piece. */
  default void served(Request read, long receivedNanos) {}

  /** A request was answered with an error, and wasn't executed. */
  default void refused(Request request, ErrorCode error) {}

  /** The handshake for a new or an existing session was answered. */
  default void greeted(boolean isNew, boolean isGranted) {}

  /** A write has an outcome, also if the client has disconnected meanwhile. */
  default void completed(Submission submission) {}

  /** A request of that length no longer waits and isn't being processed. */
  default void released(int requestBytes) {}
}
