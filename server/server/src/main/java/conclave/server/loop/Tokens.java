package conclave.server.loop;

import java.util.concurrent.ThreadLocalRandom;

/** Draws ensemble ids and the tokens of terms. They are no secrets, and only have to differ. */
public final class Tokens {
  private Tokens() {}

  /** Returns a number other than 0. */
  public static long next() {
    return ThreadLocalRandom.current().nextLong() | 1;
  }
}
