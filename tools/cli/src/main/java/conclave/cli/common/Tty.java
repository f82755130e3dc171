package conclave.cli.common;

import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Whether standard input and output are a terminal. */
public final class Tty {
  private static final Path LINUX_OUTPUT = Path.of("/proc/self/fd/1");

  private static final Path LINUX_ERROR = Path.of("/proc/self/fd/2");

  private Tty() {}

  /** Whether standard output is a terminal, regardless of standard input. */
  public static boolean isOutput() {
    try {
      if (Files.isSymbolicLink(LINUX_OUTPUT)) {
        return isTerminal(LINUX_OUTPUT);
      }
      return new ProcessBuilder("test", "-t", "1").inheritIO().start().waitFor() == 0;
    } catch (IOException e) {
      return isInteractive();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /** Whether standard output goes to a file, and standard error to a terminal. Only on Linux. */
  public static boolean isOnlyError() {
    try {
      return Files.isRegularFile(LINUX_OUTPUT) && isTerminal(LINUX_ERROR);
    } catch (IOException unknown) {
      return false;
    }
  }

  private static boolean isTerminal(Path descriptor) throws IOException {
    String target = Files.readSymbolicLink(descriptor).toString();
    return target.startsWith("/dev/pts/")
        || target.startsWith("/dev/tty")
        || target.equals("/dev/console");
  }

  /** Whether both standard input and standard output are a terminal. */
  public static boolean isInteractive() {
    Console console = System.console();
    return console != null && console.isTerminal();
  }
}
