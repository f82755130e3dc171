package conclave.backup.store;

import java.io.IOException;
import java.io.UncheckedIOException;

public final class TestNetwork {
  /** Ignores the machine's variables. */
  public static final StoreNetwork DIRECT = direct();

  private TestNetwork() {}

  private static StoreNetwork direct() {
    try {
      return StoreNetwork.of(null, name -> null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
