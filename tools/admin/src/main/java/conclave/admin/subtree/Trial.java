package conclave.admin.subtree;

import conclave.protocol.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** A transaction that always fails, so that it shows the servers' reaction and changes nothing. */
final class Trial {
  /** No znode reaches this version in practice. */
  private static final int NO_VERSION = -2;

  private Trial() {}

  /**
   * Returns the first error: BAD_VERSION if the writes are accepted and the checked path exists.
   */
  static ErrorCode errorOf(TreeSession session, List<Write> writes, String checked) {
    Write failing = new Write.Check(checked, NO_VERSION);
    try {
      Futures.await(session.commit(Stream.concat(writes.stream(), Stream.of(failing)).toList()));
      throw new IllegalStateException(checked + " has the version " + NO_VERSION);
    } catch (CompletionException e) {
      ErrorCode error = session.refusal(e);
      if (error == null) {
        throw e;
      }
      return error;
    }
  }
}
