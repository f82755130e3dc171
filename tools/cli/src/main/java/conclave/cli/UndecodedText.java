package conclave.cli;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Refuses input in which the JVM has replaced bytes that it couldn't decode by U+FFFD. */
final class UndecodedText {
  private static final char REPLACEMENT = '\uFFFD';

  /** Other variables are only passed on to programs, which get the original bytes. */
  private static final String OWN_VARIABLES =
      "(CONCLAVE|ZOO|ZOOKEEPER|ZK|ETCD|ETCDCTL|AWS|AZURE)_.*";

  /** These would create a working directory of the wrong name, and write into it. */
  private static final Set<String> CREATE_DIRECTORIES =
      Set.of("server", "etcd", "init", "cert", "ensemble", "backup", "restore", "recover");

  private UndecodedText() {}

  static void refuse(String[] arguments, String command) throws CommandFailure {
    for (int i = 0; i < arguments.length; i++) {
      if (isDamaged(arguments[i], "", "cmdline")) {
        throw refusal("Argument " + (i + 1));
      }
    }
    for (Map.Entry<String, String> each : System.getenv().entrySet()) {
      if (isDamaged(each.getValue(), each.getKey() + "=", "environ")
          && each.getKey().matches(OWN_VARIABLES)) {
        throw refusal("The variable " + each.getKey());
      }
    }
    String directory = System.getProperty("user.dir");
    if (CREATE_DIRECTORIES.contains(command)
        && directory.indexOf(REPLACEMENT) >= 0
        && !new File(directory).exists()) {
      throw refusal("The name of the working directory");
    }
  }

  /** A user may also type U+FFFD. Only Linux shows the original bytes, in that file of /proc. */
  private static boolean isDamaged(String text, String prefix, String file) {
    if (text.indexOf(REPLACEMENT) < 0) {
      return false;
    }
    byte[] utf8 = (prefix + text).getBytes(StandardCharsets.UTF_8);
    try {
      String originals = Files.readString(Path.of("/proc/self", file), StandardCharsets.ISO_8859_1);
      return Stream.of(originals.split("\0", -1))
          .noneMatch(new String(utf8, StandardCharsets.ISO_8859_1)::equals);
    } catch (IOException e) {
      return true;
    }
  }

  private static CommandFailure refusal(String what) {
    return new CommandFailure(
        ExitCode.USAGE,
        "UTF-8".equals(System.getProperty("sun.jnu.encoding"))
            ? what + " is not UTF-8. Convert it, or set the terminal's encoding to UTF-8."
            : what + " is not ASCII, and the locale has no UTF-8. Install the locale C.UTF-8.");
  }
}
