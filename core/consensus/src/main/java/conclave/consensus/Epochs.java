package conclave.consensus;

import static conclave.consensus.Invariant.check;

/** The accepted and the current epoch. Both are on disk before other servers are told. */
public final class Epochs {

  /** The epoch files. Each method returns when the number is durable. */
  public interface Store {
    void writeAccepted(long epoch);

    void writeCurrent(long epoch);
  }

  private final Store store;
  private long accepted;
  private long current;

  public Epochs(long accepted, long current, Store store) {
    this.accepted = accepted;
    this.current = current;
    this.store = store;
    check(current <= accepted, "an epoch is promised before it begins", this);
  }

  /** The epoch that this server has promised. A voter follows no leader of an earlier one. */
  public long accepted() {
    return accepted;
  }

  /** The epoch of the last leader whose initial history this server has. */
  public long current() {
    return current;
  }

  /** Promises to follow no leader of an earlier epoch. */
  public void accept(long epoch) {
    check(epoch > accepted, "a server promises each epoch once, in ascending order", epoch, this);
    store.writeAccepted(epoch);
    accepted = epoch;
  }

  /** Writes the accepted epoch again, which proves that a later one can be written. */
  public void rewrite() {
    store.writeAccepted(accepted);
  }

  /** Begins the epoch. The leader's initial history must be on disk. */
  public void enter(long epoch) {
    check(epoch >= current, "the current epoch never goes back", epoch, this);
    check(epoch <= accepted, "an epoch is promised before it begins", epoch, this);
    if (epoch != current) {
      store.writeCurrent(epoch);
      current = epoch;
    }
  }

  @Override
  public String toString() {
    return "acceptedEpoch=" + accepted + " currentEpoch=" + current;
  }
}
