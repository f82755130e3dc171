package conclave.testkit;

import conclave.server.ConclaveServer;
import conclave.server.config.ConfigException;
import conclave.server.config.ServerConfig;
import conclave.server.config.ZooCfg;
import conclave.server.loop.FatalErrorHandler;
import conclave.storage.Disk;
import conclave.storage.RealDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A standalone server within the test's process, on a free loopback port. Its data is in a
 * temporary directory, which is deleted at the end. Except for the process, everything is real:
 * sockets, files, threads.
 *
 * <p>Its ports lie between 16000 and 31999. On Windows, the testkit is untested, and syncs no
 * directories.
 */
public final class TestServer implements AutoCloseable {
  private static final int MOST_ATTEMPTS = 50;
  private static final long PAUSE_NANOS = 100_000_000;
  private static final int MOST_POLLS = 12_000;
  private static final long POLL_NANOS = 5_000_000;

  private final Path home;
  private final List<String> settings;
  private final Disk disk;
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final FatalErrorHandler fatalErrors;
  private final ReservedPorts reserved = new ReservedPorts();
  private final EtcdEndpoint etcd = new EtcdEndpoint(reserved);
  private @Nullable ConclaveServer server;

  /** 0 before the first start. */
  private int port;

  private TestServer(
      Path home, List<String> settings, Disk disk, @Nullable FatalErrorHandler fatalErrors) {
    this.home = home;
    this.settings = settings;
    this.disk = disk;
    this.fatalErrors =
        fatalErrors == null ? (code, what, cause) -> failures.add(cause) : fatalErrors;
  }

  /**
   * Starts a server.
   *
   * @param settings lines of a zoo.cfg, in addition to ticks of two seconds, no limit of
   *     connections, no AdminServer, and all four-letter words
   */
  public static TestServer start(String... settings) {
    return start(new RealDisk(), null, settings);
  }

  /**
   * Starts a server on a given disk.
   *
   * @param fatalErrors called if the server can't continue; if null, {@link #close} reports the
   *     failure instead
   */
  static TestServer start(Disk disk, @Nullable FatalErrorHandler fatalErrors, String... settings) {
    TestServer test = null;
    try {
      test =
          new TestServer(
              Files.createTempDirectory("conclave-test"), List.of(settings), disk, fatalErrors);
      test.launch();
      return test;
    } catch (IOException | RuntimeException e) {
      if (test != null) {
        test.abandon();
      }
      throw e instanceof IOException io ? new UncheckedIOException(io) : (RuntimeException) e;
    }
  }

  /** The server's {@code host:port}, for clients. */
  public String connectString() {
    return "127.0.0.1:" + port();
  }

  /**
   * The URL for etcd's clients, such as {@code http://127.0.0.1:23790}. The first call opens the
   * port, which stays the same after a restart.
   */
  public String etcdEndpoint() {
    return etcd.url(this::server);
  }

  /** The client port. */
  public int port() {
    return server().clientPort();
  }

  public ConclaveServer server() {
    ConclaveServer running = server;
    if (running == null) {
      throw new IllegalStateException("the server isn't running");
    }
    return running;
  }

  /** The data directory. */
  public Path dataDir() {
    return home.resolve("data");
  }

  /**
   * Expires a session, as its timeout would. Returns when its ephemeral znodes are deleted; the
   * client notices the expiry a moment later.
   *
   * @param sessionId as the client reports it
   * @throws IllegalArgumentException if there is no such session, or it is a local one
   */
  public void expireSession(long sessionId) {
    requireSession(server(), sessionId);
    server().expireSession(sessionId);
    for (int attempt = 1; server().hasSession(sessionId); attempt++) {
      if (attempt == MOST_POLLS) {
        throw new AssertionError("the session hasn't expired within a minute");
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  static void requireSession(ConclaveServer server, long sessionId) {
    if (!server.hasSession(sessionId)) {
      throw new IllegalArgumentException("no global session 0x" + Long.toHexString(sessionId));
    }
  }

  /** Stops the server; its data remains. */
  public void stop() {
    ConclaveServer running = server;
    server = null;
    if (running != null) {
      running.close();
    }
  }

  /** Stops the server if it is running, and restarts it on the same data and port. */
  public void restart() {
    stop();
    try {
      launch();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Stops the server and deletes its data. Fails if the server had an internal error. */
  @Override
  public void close() {
    abandon();
    if (!failures.isEmpty()) {
      throw new AssertionError("the server failed", failures.get(0));
    }
  }

  private void abandon() {
    stop();
    reserved.close();
    delete(home);
  }

  private void launch() throws IOException {
    for (int attempt = 1; ; attempt++) {
      int chosen = port == 0 ? reserved.next() : port;
      try {
        launchAt(chosen);
        port = chosen;
        return;
      } catch (BindException e) {
        if (attempt == MOST_ATTEMPTS) {
          throw e;
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  private void launchAt(int clientPort) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add(dataDirLine(dataDir()));
    lines.add("clientPort=" + clientPort);
    lines.add("clientPortAddress=127.0.0.1");
    if (settings.stream().noneMatch(line -> line.startsWith("tickTime"))) {
      lines.add("tickTime=2000");
    }
    if (settings.stream().noneMatch(line -> line.startsWith("maxClientCnxns"))) {
      lines.add("maxClientCnxns=0");
    }
    lines.add("4lw.commands.whitelist=*");
    if (settings.stream().noneMatch(line -> line.startsWith("admin."))) {
      lines.add("admin.enableServer=false");
    }
    lines.addAll(settings);
    Path file = Files.write(home.resolve("zoo.cfg"), lines);
    server = etcd.reopen(start(file, fatalErrors, disk));
  }

  /**
   * Starts a server whose threads don't keep the JVM alive if it is never closed. Threads inherit
   * this from the thread that creates them.
   */
  static ConclaveServer start(Path file, FatalErrorHandler fatalErrors, Disk disk)
      throws IOException {
    ServerConfig config = load(file);
    return inDaemonThread(() -> ConclaveServer.start(config, fatalErrors, disk));
  }

  static ConclaveServer inDaemonThread(Callable<ConclaveServer> action) throws IOException {
    FutureTask<ConclaveServer> start = new FutureTask<>(action);
    Thread starter = new Thread(start, "conclave-start");
    starter.setDaemon(true);
    starter.start();
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return start.get();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } catch (ExecutionException e) {
      throw rethrown(e.getCause());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static IOException rethrown(@Nullable Throwable cause) {
    if (cause instanceof RuntimeException unchecked) {
      throw unchecked;
    }
    if (cause instanceof Error error) {
      throw error;
    }
    return cause instanceof IOException io ? io : new IOException(cause);
  }

  /** In {@code zoo.cfg}, a backslash begins an escape, and Windows has one in every path. */
  static String dataDirLine(Path directory) {
    return "dataDir=" + directory.toString().replace("\\", "\\\\");
  }

  static ServerConfig load(Path file) {
    try {
      return ZooCfg.load(file, Map.of());
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Does nothing if the directory doesn't exist: a server may be closed twice. */
  static void delete(Path directory) {
    if (Files.notExists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
