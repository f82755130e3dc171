package conclave.cli.coordination;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Detects how Ctrl-C on the terminal reaches this process and its children. */
final class Terminal {
  private static final int PROCESS_GROUP = 2;
  private static final int FOREGROUND_GROUP = 5;

  private Terminal() {}

  /**
   * Whether Ctrl-C sends SIGINT to the children as well, because this process group is in the
   * foreground of a terminal. Linux shows that in {@code /proc}. On other systems, the method
   * assumes it if the JVM has a console.
   */
  static boolean sendsInterruptsToChildrenToo() {
    Path stat = Path.of("/proc/self/stat");
    if (!Files.isReadable(stat)) {
      return System.console() != null;
    }
    try {
      String line = Files.readString(stat, StandardCharsets.ISO_8859_1);
      // Skip the program name, which is in parentheses and may contain spaces and parentheses.
      String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
      return fields[PROCESS_GROUP].equals(fields[FOREGROUND_GROUP]);
    } catch (IOException e) {
      return false;
    }
  }
}
