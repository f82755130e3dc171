package conclave.replica.session;

import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.JuteWriter;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.replica.Delivery;
import conclave.replica.Serving;
import conclave.replica.Submission;
import conclave.state.WatchEvent;
import java.util.List;

/** The production session with one rule broken, for the simulator to find. */
public final class FaultySession extends ClientSession {
  public enum Fault {
    /** A read doesn't wait for the writes before it. */
    READS_BEFORE_WRITES,
    /** A read is answered without looking for events that must leave first. */
    SHOWS_DATA_BEFORE_THE_EVENT,
    /** Every tenth event isn't sent. */
    LOSES_EVENTS,
    /** A ping is answered with the newest zxid while an older write is still unanswered. */
    ZXIDS_DECREASE,
    /** A sync is answered like a read, without asking the leader. */
    SYNCS_ALONE,
    /** Heartbeats don't count while the session has a write in flight. */
    HEARTBEATS_WAIT_BEHIND_WRITES,
    /** Pings are read and answered during an election. */
    ANSWERS_PINGS_WHILE_PAUSED,
    /** The connection survives the loss of the leader. */
    SERVES_WITHOUT_A_LEADER,
    /** The same, and requests from before there is a new leader are never answered. */
    FORGETS_WRITES;

    public boolean keepsConnections() {
      return this == SERVES_WITHOUT_A_LEADER || this == FORGETS_WRITES;
    }
  }

  private final SessionLoop loop;
  private final Fault fault;
  private int events;

  public FaultySession(SessionLoop loop, ClientLink link, List<Id> ids, Fault fault) {
    super(loop, link, ids, true);
    this.loop = loop;
    this.fault = fault;
  }

  @Override
  public void request(int xid, Request request, int bytes, int frameBytes) {
    if (fault == Fault.FORGETS_WRITES && loop.serving() == Serving.NONE) {
      return;
    }
    boolean isRead = request instanceof Request.GetData || request instanceof Request.GetChildren;
    if (fault == Fault.READS_BEFORE_WRITES && isRead) {
      loop.reads().serve(this, xid, request, 0);
    } else if (fault == Fault.SHOWS_DATA_BEFORE_THE_EVENT && isRead && requests().isSettled()) {
      JuteWriter reply = beginReply();
      loop.reply(xid, request, reader(), reply);
      endReply(reply);
    } else if (fault == Fault.SYNCS_ALONE && request instanceof Request.Sync) {
      // The reply to getData begins with a buffer, which the client reads as the path.
      super.request(xid, new Request.GetData("/", false), bytes, frameBytes);
    } else {
      super.request(xid, request, bytes, frameBytes);
    }
  }

  @Override
  public void touch() {
    if (fault != Fault.HEARTBEATS_WAIT_BEHIND_WRITES || requests().isSettled()) {
      super.touch();
    }
  }

  @Override
  void notify(WatchEvent event) {
    if (fault != Fault.LOSES_EVENTS || ++events % 10 != 0) {
      super.notify(event);
    }
  }

  @Override
  void replyWithNewestZxid(int xid, ErrorCode error) {
    if (fault == Fault.ZXIDS_DECREASE) {
      reply(xid, loop.lastAppliedZxid(), error, Reply.NOTHING);
    } else {
      super.replyWithNewestZxid(xid, error);
    }
  }

  @Override
  public void deliver(Delivery delivery) {
    boolean isLost = delivery instanceof Submission submission && submission.isLost();
    boolean isForgotten = isLost && fault == Fault.FORGETS_WRITES;
    if (!isForgotten && !(delivery instanceof Delivery.Close && fault.keepsConnections())) {
      super.deliver(delivery);
    }
  }

  @Override
  void awaitLeader() {
    if (fault != Fault.ANSWERS_PINGS_WHILE_PAUSED || !hasSession()) {
      super.awaitLeader();
    }
  }
}
