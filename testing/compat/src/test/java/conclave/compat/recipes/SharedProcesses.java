package conclave.compat.recipes;

import conclave.compat.ServerProcess;
import conclave.compat.ServerSpec;
import conclave.compat.SharedServers;
import conclave.compat.Target;
import org.jspecify.annotations.Nullable;

/**
 * The servers and idle actors that all {@link FaultTest}s in this JVM share, for the same reasons
 * as {@link SharedServers}. They end with the JVM.
 */
final class SharedProcesses {
  /** The servers' interval for detecting expired sessions. */
  private static final int TICK_MS = 100;

  private static final ServerSpec SPEC =
      ServerSpec.standard()
          .with("tickTime", Integer.toString(TICK_MS))
          .with("minSessionTimeout", "200")
          .with("maxClientCnxns", "0")
          .property("znode.container.checkIntervalMs", "300");

  private static @Nullable ActorPool actors;

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(SharedProcesses::close, "end of actors"));
  }

  private SharedProcesses() {}

  /** A running server of this kind. */
  static ServerProcess server(Target target) {
    return SharedServers.get(target, SPEC);
  }

  /** A new server, for tests that read its metrics. The caller must close it. */
  static ServerProcess fresh(Target target) {
    return ServerProcess.start(target, SPEC);
  }

  static synchronized ActorPool actors() {
    ActorPool pool = actors;
    if (pool == null) {
      pool = new ActorPool();
      actors = pool;
    }
    return pool;
  }

  private static synchronized void close() {
    if (actors != null) {
      actors.close();
    }
  }
}
