package conclave.bench.servers;

import conclave.harness.ChildServer;
import conclave.harness.Command;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/** A server of any implementation, with what it uses of the machine. */
public final class ServerProcess extends ChildServer implements Servers {
  private static final int LOG_TAIL_LINES = 30;

  private final Path javaHome;
  private long startedNanos;
  private InetSocketAddress ofLoad = address();

  /**
   * @param javaHome the JDK whose tools can read the server's heap
   */
  ServerProcess(Path home, int port, Path javaHome) throws IOException {
    super(home, port);
    this.javaHome = javaHome;
  }

  @Override
  public void start(Command command) throws IOException {
    startedNanos = System.nanoTime();
    super.start(command);
  }

  /** The {@link System#nanoTime()} just before the process was started. */
  public long startedNanos() {
    return startedNanos;
  }

  void takeLoadAt(InetSocketAddress address) {
    ofLoad = address;
  }

  @Override
  public InetSocketAddress address(long n) {
    return ofLoad;
  }

  @Override
  public InetSocketAddress front() {
    return ofLoad;
  }

  @Override
  public boolean isAlive() {
    return alive();
  }

  /** The JVM is a child process if the start script doesn't use exec. */
  @Override
  public long pid() {
    return process()
        .descendants()
        .filter(child -> child.info().command().orElse("").endsWith("/java"))
        .findFirst()
        .map(ProcessHandle::pid)
        .orElseGet(process()::pid);
  }

  @Override
  public long cpuMicros() throws IOException {
    if (!alive()) {
      throw new IOException(
          "the server at "
              + address()
              + " has exited with code "
              + process().exitValue()
              + "\n"
              + logTail());
    }
    return ProcessUsage.cpuMicros(pid());
  }

  public long residentBytes() throws IOException {
    return ProcessUsage.residentBytes(pid());
  }

  public long liveHeapBytes() throws IOException, InterruptedException {
    return LiveHeap.bytes(javaHome, pid());
  }

  public String logTail() {
    return tail(LOG_TAIL_LINES);
  }

  /** Asks the server to stop and waits; kills it and fails if it doesn't stop. */
  @Override
  public void close() {
    try {
      process().descendants().forEach(ProcessHandle::destroy);
      stop();
    } finally {
      super.close();
    }
  }
}
