package conclave.state;

/**
 * A leader's or an operator's snapshot that is complete in a temporary file. It is loaded only
 * after the current state is {@linkplain StateMachine#release released}, because the heap may have
 * room for only one tree. Used by one thread at a time.
 */
public interface StoredSnapshot extends AutoCloseable {
  /** The snapshot's zxid and system znodes; see {@link Restore#outline}. */
  StateMachine outline();

  /** Reads the whole state from the disk. The exception's message says why that has failed. */
  StateMachine load();

  /** Deletes the file. May be called more than once. */
  @Override
  void close();
}
