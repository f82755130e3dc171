package conclave.client;

import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import conclave.protocol.Stat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outcome of a {@link Transaction}. */
public sealed interface TransactionOutcome {

  /**
   * All operations were applied.
   *
   * @param results one for each operation, in their order
   */
  record Committed(List<Result> results) implements TransactionOutcome {
    public Committed {
      results = List.copyOf(results);
    }
  }

  /**
   * No operation was applied.
   *
   * @param index the refused operation, from 0
   */
  record RolledBack(int index, OpCode op, String path, ErrorCode error)
      implements TransactionOutcome {
    /** Whether an operation was refused for this reason. */
    public boolean because(Refusal refusal) {
      return refusal.code() == error;
    }
  }

  /**
   * The result of one operation.
   *
   * @param path the znode, with the number that a sequential mode appends
   * @param stat the znode's metadata; null after delete, check and createWithoutStat
   */
  record Result(String path, @Nullable Stat stat) {}

  /** Whether the transaction was rolled back because an operation was refused for this reason. */
  default boolean was(Refusal refusal) {
    return this instanceof RolledBack refused && refused.because(refusal);
  }

  default boolean isCommitted() {
    return this instanceof Committed;
  }

  /** The results; a rollback is thrown as a RefusedException. */
  default List<Result> orThrow() {
    if (this instanceof Committed done) {
      return done.results();
    }
    RolledBack refused = (RolledBack) this;
    throw new RefusedException(refused.op(), refused.path(), refused.error()).withCallersStack();
  }
}
