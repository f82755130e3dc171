package conclave.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A server's JVM with the flags that {@code bin/conclave} chooses, without a class data archive.
 *
 * @param given the operator's flags
 */
public record ServerJvm(Path javaHome, List<String> given) {
  private static final Path OWN_HOME = Path.of(System.getProperty("java.home"));
  private static final Pattern MAJOR = Pattern.compile("(?m)^JAVA_VERSION=\"(\\d+)");

  /** The collectors that the script chooses, each with about its smallest heap. */
  public enum Collector {
    SERIAL("-XX:MaxRAM=288m", "-XX:+UseSerialGC", 1),
    PARALLEL("-Xmx256m", "-XX:+UseParallelGC", 2),
    G1("-Xmx512m", "-XX:+UseG1GC", 4);

    private final String memory;
    private final String flag;
    private final int heapFactor;

    Collector(String memory, String flag, int heapFactor) {
      this.memory = memory;
      this.flag = flag;
      this.heapFactor = heapFactor;
    }

    /** All, or those in the property {@code conclave.test.collectors}. */
    public static List<Collector> selected() {
      String names = System.getProperty("conclave.test.collectors", "");
      return Stream.of(values())
          .filter(collector -> names.isEmpty() || names.contains(collector.name()))
          .toList();
    }

    /** How many times the heap exceeds 128 MiB, roughly. */
    public int heapFactor() {
      return heapFactor;
    }

    /**
     * See {@link ServerJvm#command}.
     *
     * @param more flags of the operator, which may make the script choose another collector
     */
    public List<String> command(Path directory, String... more) throws IOException {
      List<String> given = Stream.concat(Stream.of(memory), Stream.of(more)).toList();
      List<String> command = new ServerJvm(OWN_HOME, given).command(directory);
      if (more.length == 0 && !command.contains(flag)) {
        throw new IllegalStateException("bin/conclave has chosen another collector: " + command);
      }
      return command;
    }
  }

  /** This JVM and those in /usr/lib/jvm by their major version, from 25 on. */
  public static Map<Integer, Path> installed() throws IOException {
    Map<Integer, Path> homes = new TreeMap<>();
    Path directory = Path.of("/usr/lib/jvm");
    try (Stream<Path> found = Files.isDirectory(directory) ? Files.list(directory) : Stream.of()) {
      for (Path home : found.filter(each -> Files.exists(each.resolve("release"))).toList()) {
        Matcher major = MAJOR.matcher(Files.readString(home.resolve("release")));
        if (major.find() && Integer.parseInt(major.group(1)) >= 25) {
          homes.put(Integer.parseInt(major.group(1)), home);
        }
      }
    }
    homes.put(Runtime.version().feature(), OWN_HOME);
    return homes;
  }

  /**
   * Returns the command up to the class path; the caller adds the rest. For tests, whose working
   * directory is their module.
   *
   * @param directory for a copy of the script, whose {@code java} only prints its arguments
   */
  public List<String> command(Path directory) throws IOException {
    Path home = Files.createTempDirectory(Files.createDirectories(directory), "script");
    Files.createDirectory(home.resolve("lib"));
    Path script = Scripts.copyTo(home);
    Path bin = home.resolve("bin");
    Files.copy(javaHome.resolve("release"), home.resolve("release"));
    Path java = Files.writeString(bin.resolve("java"), "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
    Files.setPosixFilePermissions(java, Files.getPosixFilePermissions(script));

    List<String> arguments =
        Command.of("bash", script, "server")
            .withoutVariables("(?!PATH$).*")
            .variable("JAVA_HOME", home)
            .variable("CONCLAVE_ARCHIVE", "off")
            .variable("SERVER_JVMFLAGS", String.join(" ", given))
            .run()
            .out()
            .lines()
            .toList();
    if (!arguments.contains("-cp")) {
      throw new IOException("bin/conclave has failed: " + arguments);
    }
    List<String> command = new ArrayList<>(List.of(Jvm.executable(javaHome)));
    command.addAll(arguments.subList(0, arguments.indexOf("-cp")));
    return command;
  }
}
