package conclave.harness;

import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the programs that the scripts {@code .ci/install-*} put into the user's cache. */
public final class Installed {
  private Installed() {}

  /**
   * Returns the path of a program, or else its name, to be looked up on the {@code PATH}.
   *
   * @param script the end of the script's name, such as {@code etcd}
   */
  public static String program(String script, String name) {
    String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
    Path installed = Path.of(home, ".cache/conclave", script, "bin", name);
    return Files.isExecutable(installed) ? installed.toString() : name;
  }
}
