package conclave.replica.session;

import conclave.protocol.BigEndian;
import conclave.protocol.JuteWriter;
import conclave.protocol.Request;
import conclave.protocol.Xid;
import conclave.state.WatchEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Keeps what a client is sent, as "xid@zxid", and as "event path@zxid". */
final class RecordingLink implements ClientLink {
  final List<String> sent = new ArrayList<>();
  final List<String> closings = new ArrayList<>();
  final JuteWriter pieces = new JuteWriter();
  private int longReplyBytes;
  byte[] lastReply = {};
  boolean backsUpAfterPiece;
  boolean backedUp;
  boolean closed;
  int released;
  int resumed;
  Runnable onResume = () -> {};

  /** Everything since the last call. */
  List<String> news() {
    List<String> news = List.copyOf(sent);
    sent.clear();
    return news;
  }

  @Override
  public void sendReply(byte[] frame, int length) {
    lastReply = Arrays.copyOf(frame, length);
    int xid = BigEndian.getInt(frame, 4);
    boolean isNotice = xid == Xid.PING && length > 20;
    sent.add(isNotice ? "syncLimit " + frame[20] : xid + "@" + BigEndian.getLong(frame, 8));
  }

  @Override
  public void beginPieces(int frameBytes) {
    longReplyBytes = frameBytes;
    pieces.reset();
  }

  @Override
  public void sendPiece(byte[] piece, int length) {
    pieces.writeRaw(piece, 0, length);
    backedUp |= backsUpAfterPiece;
    if (pieces.length() == longReplyBytes) {
      sendReply(pieces.array(), longReplyBytes);
    }
  }

  @Override
  public void sendEvent(WatchEvent event, byte[] frame) {
    sent.add("event " + event.path() + "@" + event.zxid());
  }

  @Override
  public boolean isBackedUp() {
    return backedUp;
  }

  @Override
  public void resume() {
    resumed++;
    onResume.run();
  }

  @Override
  public void closeAfterReplies() {
    closed = true;
  }

  @Override
  public void reportClosing(String why) {
    closings.add(why);
  }

  @Override
  public void close() {
    closed = true;
  }

  @Override
  public void closeAfterClient() {
    closed = true;
  }

  @Override
  public void authenticate(int xid, Request request) {}

  @Override
  public void released(int requestBytes) {
    released += requestBytes;
  }
}
