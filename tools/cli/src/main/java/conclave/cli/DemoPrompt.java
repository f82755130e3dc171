package conclave.cli;

import java.io.PrintStream;

/** The demo's prompt, below a line that changes while the user types. */
final class DemoPrompt {
  private static final String ERASE = "\r\033[2K";
  private static final String UP = "\033[A";

  private final PrintStream terminal;
  private final boolean movesCursor;
  private boolean isShown;

  DemoPrompt(PrintStream terminal, boolean movesCursor) {
    this.terminal = terminal;
    this.movesCursor = movesCursor;
  }

  /** Prints the line and the prompt, or replaces the line and leaves the cursor where it is. */
  void show(String line) {
    if (!isShown) {
      print("\n" + (movesCursor ? unwrapped(line) : line) + "\ndemo> ");
    } else if (movesCursor) {
      print("\0337" + UP + ERASE + unwrapped(line) + "\0338");
    }
    isShown = true;
  }

  private static String unwrapped(String line) {
    return "\033[?7l" + line + "\033[?7h";
  }

  /** Notes that the user has pressed Enter, which leaves the prompt behind. */
  void leave() {
    isShown = false;
  }

  /** Makes room for a message. */
  void hide() {
    if (isShown) {
      print(movesCursor ? ERASE + UP + ERASE + UP : "\n");
    }
    isShown = false;
  }

  private void print(String text) {
    terminal.print(text);
    terminal.flush();
  }
}
