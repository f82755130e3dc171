package conclave.keyspace;

/** A change has another result here than on the leader: this replica's data differs. */
public final class DivergedException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  DivergedException(String message) {
    super(message);
  }
}
