package conclave.consensus;

import conclave.protocol.Zxid;

/**
 * Checks that stay on in production. A failed one is a fault of this server, and stops the process.
 * So they never judge a message or a file: bad input is refused before it gets here.
 */
public final class Invariant {
  private Invariant() {}

  /** Throws an {@link IllegalStateException} with the invariant and the state, unless it holds. */
  public static void check(boolean holds, String invariant, Object state) {
    if (!holds) {
      throw new IllegalStateException("broken invariant: " + invariant + ": " + state);
    }
  }

  /** The same with the offending value, such as a zxid. Allocates nothing while it holds. */
  public static void check(boolean holds, String invariant, long value, Object state) {
    if (!holds) {
      check(false, invariant, Zxid.hex(value) + " with " + state);
    }
  }
}
