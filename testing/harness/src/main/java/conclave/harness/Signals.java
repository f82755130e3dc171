package conclave.harness;

import java.io.IOException;
import java.io.UncheckedIOException;

/** Sends the signals that Java has no method for. */
public final class Signals {
  private Signals() {}

  /**
   * Sends a signal, such as {@code STOP}, to a process that must exist.
   *
   * @param pid negative for a process group
   */
  public static void send(String signal, long pid) {
    if (!sendIfAlive(signal, pid)) {
      throw new IllegalStateException("can't send SIG" + signal + " to process " + pid);
    }
  }

  /** Like {@link #send}, but returns false if the process has ended. */
  public static boolean sendIfAlive(String signal, long pid) {
    try {
      return new ProcessBuilder("sh", "-c", "kill -s " + signal + " -- " + pid).start().waitFor()
          == 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
