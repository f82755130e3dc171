package conclave.compat;

import conclave.harness.Command;
import conclave.harness.Jvm;
import conclave.server.ConclaveServer;
import conclave.server.config.ZooCfg;
import conclave.server.loop.FatalErrorHandler;
import conclave.storage.DiskFile;
import conclave.storage.ForwardingDisk;
import conclave.storage.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** A server whose syncs each take as many milliseconds as a file says. */
final class SlowSyncServer extends ForwardingDisk {
  private final Path delayFile;

  private SlowSyncServer(Path delayFile) {
    super(new RealDisk());
    this.delayFile = delayFile;
  }

  /** Starts a stopped server with such a disk, and with the heap of its configuration. */
  static void launch(ServerProcess server, Path delayFile) throws IOException {
    server.start(
        Command.of(Jvm.shortLived("-Xmx" + server.spec().heapMiB() + "m"))
            .with("-cp", System.getProperty("java.class.path"))
            .with(SlowSyncServer.class.getName(), server.configFile(), delayFile));
  }

  /** Takes zoo.cfg and the file with the delay, which may appear later. */
  public static void main(String[] args) throws Exception {
    FatalErrorHandler exit = (code, what, cause) -> Runtime.getRuntime().halt(code);
    ConclaveServer.start(
        ZooCfg.load(Path.of(args[0]), Map.of()), exit, new SlowSyncServer(Path.of(args[1])));
  }

  @Override
  public DiskFile create(Path path) throws IOException {
    return new ForwardingDisk.File(super.create(path)) {
      @Override
      public void force(boolean metadata) throws IOException {
        long beganNanos = System.nanoTime();
        while ((System.nanoTime() - beganNanos) / 1_000_000 < delayMs()) {
          LockSupport.parkNanos(5_000_000);
        }
        super.force(metadata);
      }
    };
  }

  private long delayMs() throws IOException {
    return Files.exists(delayFile) ? Long.parseLong("0" + Files.readString(delayFile)) : 0;
  }
}
