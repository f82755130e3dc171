package conclave.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the command lines of Java processes. */
public final class Jvm {
  /**
   * Less compilation, and no data for tools. Many tests mostly start processes, and these flags
   * save a fifth of the time.
   */
  private static final List<String> SHORT_LIFE =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:CompileThresholdScaling=5",
          "-XX:-UsePerfData");

  /** Netty uses native code and Unsafe. {@code bin/conclave} sets these, too. */
  private static final List<String> WITHOUT_WARNINGS =
      List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");

  private Jvm() {}

  /** The program {@code java} of this JVM. */
  public static String executable() {
    return executable(Path.of(System.getProperty("java.home")));
  }

  /** The program {@code java} of a JDK. */
  public static String executable(Path javaHome) {
    return javaHome.resolve("bin").resolve("java").toString();
  }

  /** Returns the beginning of the command for a short-lived JVM; the caller adds the rest to it. */
  public static List<String> shortLived(String... flags) {
    List<String> command = new ArrayList<>(List.of(executable()));
    command.addAll(SHORT_LIFE);
    command.addAll(WITHOUT_WARNINGS);
    if (hasHugePages()) {
      command.add("-XX:+UseTransparentHugePages");
    }
    command.addAll(List.of(flags));
    return command;
  }

  /**
   * Returns the command {@code conclave}, with this JVM's class path and without arguments; the
   * caller adds them to it.
   */
  public static List<String> conclave(String... flags) {
    return conclaveFrom(System.getProperty("java.class.path"), flags);
  }

  /** Like {@link #conclave}, with another class path, such as that of a release. */
  public static List<String> conclaveFrom(String classPath, String... flags) {
    List<String> command = shortLived(flags);
    command.addAll(ClassArchive.forConclave(classPath));
    command.add("conclave.cli.Main");
    return command;
  }

  /** Returns a program of this JDK, such as {@code keytool}, with flags for a quick start. */
  public static Command tool(String name) {
    Path program = Path.of(System.getProperty("java.home"), "bin", name);
    return Command.of(program, "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC");
  }

  /** Without support for huge pages, their flag adds a warning to the process's output. */
  private static boolean hasHugePages() {
    try {
      return !Files.readString(Path.of("/sys/kernel/mm/transparent_hugepage/enabled"))
          .contains("[never]");
    } catch (IOException unsupported) {
      return false;
    }
  }
}
