package conclave.console;

import conclave.harness.Command;
import conclave.harness.Jvm;
import conclave.server.ServerProcess;
import conclave.server.Supervisor;
import conclave.server.config.ZooCfg;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Commands and settings for servers as processes, so that a test can kill them. */
final class Servers {
  private Servers() {}

  static Command command(String mainClass) {
    String classPath = System.getProperty("java.class.path");
    return Command.of(Jvm.shortLived("-Xmx256m", "-cp", classPath, mainClass));
  }

  static List<String> settings(String... more) {
    List<String> lines = new ArrayList<>(Fixture.SETTINGS);
    lines.addAll(List.of("clientPortAddress=127.0.0.1", "tickTime=2000"));
    lines.addAll(List.of(more));
    return lines;
  }

  /** Runs a server of Conclave. */
  public static void main(String[] args) throws Exception {
    System.exit(
        ServerProcess.run(
            ZooCfg.load(Path.of(args[0]), Map.of()), Supervisor.NONE, server -> () -> {}));
  }
}
