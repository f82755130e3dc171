package conclave.replica;

import conclave.protocol.ErrorCode;
import conclave.protocol.Reply;
import conclave.state.Outcome;
import conclave.state.SessionExpiry;
import org.jspecify.annotations.Nullable;

/** Answers submissions instead of a replica. */
public final class Answers {
  private Answers() {}

  public static void answer(Submission submission, long zxid, ErrorCode error) {
    submission.orderedBehind(zxid);
    submission.done(new Outcome(error, Reply.NOTHING), null);
  }

  public static void create(Submission submission, SessionExpiry.@Nullable Handle session) {
    submission.done(new Outcome(ErrorCode.OK, Reply.NOTHING), session);
  }

  public static void lose(Submission submission) {
    submission.done(Submission.LOST, null);
  }

  public static void fired(Submission submission, int events) {
    submission.fired(events);
  }
}
