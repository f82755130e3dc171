package conclave.cli.common;

import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Writes a subtree, and reports the state that Ctrl-C or a failure leaves. */
public final class OrderlyWrite {
  private OrderlyWrite() {}

  /**
   * @param state returns sentences about the incomplete subtree; empty if nothing was written
   * @param repetition says how to repeat the command, such as "with --yes"
   */
  public static void run(
      Runnable write, Supplier<String> state, String repetition, Consumer<String> messages) {
    try (OrderlyInterrupt onCtrlC = new OrderlyInterrupt()) {
      try {
        write.run();
      } catch (RuntimeException e) {
        // After a signal, the process ends as soon as onCtrlC is closed.
        String stopped = e instanceof CancellationException ? "Interrupted. " : "Stopped. ";
        if (!state.get().isEmpty()) {
          messages.accept(
              stopped + state.get() + " To finish, repeat the command " + repetition + ".");
        }
        throw e;
      }
    }
  }
}
