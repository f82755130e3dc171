package conclave.storage.simulated;

/**
 * Thrown by the operation during which the power goes out, and by every later one on the same disk.
 * An Error, because no code may handle it: it ends the simulated process.
 */
public final class PowerCut extends Error {
  private static final long serialVersionUID = 1L;

  PowerCut() {
    super("power cut", null, false, false);
  }
}
