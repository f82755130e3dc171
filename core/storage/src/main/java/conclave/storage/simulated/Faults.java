package conclave.storage.simulated;

import java.nio.file.Path;

/** Decides which operations on a {@link SimulatedDisk} fail, and how. */
@FunctionalInterface
public interface Faults {
  Faults NONE = (operation, path, call) -> Fault.NONE;

  /** The kind of operation. All except {@link #READ} change something. */
  enum Operation {
    READ,
    WRITE,
    TRUNCATE,
    FORCE,
    CREATE,
    RENAME,
    DELETE,
    CREATE_DIRECTORIES,
    FORCE_DIRECTORY
  }

  enum Fault {
    NONE,
    POWER_CUT_BEFORE,
    /** The operation is carried out, but the power goes out before the call returns. */
    POWER_CUT_AFTER,
    /**
     * Nothing is done, and an I/O error is reported. A failed force loses the data that it should
     * have made durable.
     */
    ERROR,
    /** Half of a write is done before the disk is full; any other operation does nothing. */
    NO_SPACE
  }

  /**
   * Called before every operation.
   *
   * @param path the file or directory; for a rename, the new name
   * @param call the number of this operation among those that change something, from 1; for a read,
   *     the number of the last such operation
   */
  Fault before(Operation operation, Path path, int call);

  /** One fault at the operation with this number. */
  static Faults at(Fault fault, int call) {
    return new OneFault(fault, call);
  }

  /** The result of {@link #at}; a record for its toString(). */
  record OneFault(Fault fault, int atCall) implements Faults {
    @Override
    public Fault before(Operation operation, Path path, int call) {
      return call == atCall && operation != Operation.READ ? fault : Fault.NONE;
    }
  }
}
