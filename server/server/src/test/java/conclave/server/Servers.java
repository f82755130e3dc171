package conclave.server;

import conclave.server.config.ZooCfg;
import java.nio.file.Path;
import java.util.Map;

/** Starts servers for tests. */
final class Servers {
  private Servers() {}

  /**
   * Starts a server with a free client port and without an AdminServer. It must not fail.
   *
   * @param settings lines of {@code zoo.cfg}; they override those defaults
   */
  static ConclaveServer start(Path dataDir, String... settings) throws Exception {
    String defaults = "dataDir=" + dataDir + "\nclientPort=0\nadmin.enableServer=false\n";
    return ConclaveServer.start(
        ZooCfg.parse(defaults + String.join("\n", settings) + "\n", Map.of()),
        (code, what, cause) -> {
          throw new AssertionError(what, cause);
        });
  }
}
