package conclave.compat;

import java.util.HashMap;
import java.util.Map;

/**
 * Servers that many test classes share. They end with this JVM. Starting a server takes most of the
 * time of a small test.
 *
 * <p>They are static because Surefire runs each class separately, so JUnit can't keep anything for
 * longer.
 */
public final class SharedServers {
  private static final Map<Kind, ServerProcess> SERVERS = new HashMap<>();

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(SharedServers::close, "end of servers"));
  }

  private record Kind(Target target, ServerSpec spec) {}

  private SharedServers() {}

  /** A running server with this configuration. The caller must not close it. */
  public static synchronized ServerProcess get(Target target, ServerSpec spec) {
    Kind kind = new Kind(target, spec);
    ServerProcess server = SERVERS.get(kind);
    if (server != null && !server.alive()) {
      server.close();
      server = null;
    }
    if (server == null) {
      server = ServerProcess.start(target, spec);
      SERVERS.put(kind, server);
    }
    return server;
  }

  private static synchronized void close() {
    SERVERS.values().forEach(ServerProcess::close);
  }
}
