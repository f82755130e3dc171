package conclave.client;

import java.util.Random;
import java.util.UUID;

/**
 * Time and randomness for a client and the libraries on top of it. Tests replace them to repeat a
 * run exactly. So libraries use {@link ConclaveClient#runtime} instead of the machine's.
 * Thread-safe.
 */
public interface ClientRuntime {
  /** Returns the same as {@link System#nanoTime}. */
  long nanoTime();

  /** Returns the same as {@link System#currentTimeMillis}. */
  long currentTimeMs();

  /** Random numbers for pauses and random order; not for secrets. */
  Random random();

  /** A unique name. */
  UUID newUuid();
}
