package conclave.state;

import conclave.protocol.ErrorCode;
import conclave.protocol.Reply;

/**
 * The result of a transaction for the client that requested it.
 *
 * @param error OK even for a refused multi, whose results contain the errors, as in ZooKeeper
 * @param reply the body; {@link Reply#NOTHING} unless {@code error} is OK
 */
public record Outcome(ErrorCode error, Reply reply) {
  static final Outcome DONE = new Outcome(ErrorCode.OK, Reply.NOTHING);

  static Outcome of(Reply reply) {
    return new Outcome(ErrorCode.OK, reply);
  }

  static Outcome refused(ErrorCode error) {
    return new Outcome(error, Reply.NOTHING);
  }
}
