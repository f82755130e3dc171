package example.support;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.testkit.TestEnsemble;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.Stream;

/**
 * One run of an example: its ensemble, clients and processes. Each run has a new subtree and a new
 * temporary folder, and deletes both at its end. So it is safe on a shared ensemble.
 */
public final class Demo implements AutoCloseable {
  /** Short, because the examples wait for sessions to expire. */
  public static final int SESSION_TIMEOUT_MS = 5_000;

  private final Deque<Runnable> cleanups = new ConcurrentLinkedDeque<>();
  private final Path folder;
  private Optional<TestEnsemble> embedded = Optional.empty();
  private String servers = "";

  /** Begins a run without an ensemble, for an example that starts {@link Servers}. */
  public Demo() throws IOException {
    Runtime.getRuntime().addShutdownHook(new Thread(this::closeAtExit));
    folder = Files.createTempDirectory("conclave-example");
    cleanups.push(this::deleteFolder);
  }

  /** Uses the servers in the program's first argument, or else starts three in this process. */
  public Demo(String[] arguments) throws IOException {
    this();
    String address = arguments.length > 0 ? arguments[0] : startEnsemble();
    String subtree = "/conclave-example-" + UUID.randomUUID();
    ConclaveClient owner = connectOrExit(address);
    cleanups.push(owner::close);
    owner.blocking().ensurePath(subtree);
    cleanups.push(() -> owner.blocking().deleteTree(subtree));
    servers = address.replaceFirst("/$", "") + subtree;
  }

  /** Ends the program if it was given servers, for an example that needs its own. */
  public static void refuseServers(String[] arguments, String reason) {
    if (arguments.length > 0) {
      System.err.println(
          "This example " + reason + ", so it starts its own ensemble. Omit SERVERS.");
      System.exit(2);
    }
  }

  private static ConclaveClient connectOrExit(String address) {
    try {
      return ConclaveClient.builder(address).connectBlocking();
    } catch (ConclaveException | IllegalArgumentException e) {
      System.err.println(e.getMessage() + ". Without SERVERS, the example starts its own.");
      System.exit(3);
      throw e;
    }
  }

  private String startEnsemble() {
    TestEnsemble ensemble = TestEnsemble.start(3);
    cleanups.push(ensemble::close);
    embedded = Optional.of(ensemble);
    return ensemble.connectString();
  }

  /** Opens a session. */
  public static ConclaveClient connect(String servers) {
    return ConclaveClient.builder(servers)
        .sessionTimeout(Duration.ofMillis(SESSION_TIMEOUT_MS))
        .connectBlocking();
  }

  /** Returns the connection string, which ends with this run's subtree as the chroot. */
  public String servers() {
    return servers;
  }

  /** Returns the embedded ensemble's URLs for etcd's clients, separated by commas. */
  public String etcdEndpoints() {
    return String.join(",", embedded.orElseThrow().etcdEndpoints());
  }

  /** Returns the table that this run's processes get from {@link Table#named}. */
  public Table table(String name) {
    return new Table(folder.resolve(name));
  }

  /** Opens a session that lasts until the end of this run. */
  public ConclaveClient client() {
    ConclaveClient client = connect(servers);
    cleanups.push(client::close);
    return client;
  }

  /** Starts a process in the temporary folder. Its arguments are the servers and its name. */
  public Child start(String name, Class<?> program) throws IOException {
    return start(name, List.of(), program, servers, name);
  }

  /** Starts a process in the temporary folder, with flags for its JVM and with any arguments. */
  public Child start(String name, List<String> flags, Class<?> program, String... arguments)
      throws IOException {
    Child child = new Child(name, folder, flags, program, arguments);
    cleanups.push(child::destroy);
    return child;
  }

  @Override
  public synchronized void close() {
    Runnable cleanup = cleanups.poll();
    if (cleanup != null) {
      try {
        cleanup.run();
      } finally {
        close();
      }
    }
  }

  /** After Ctrl-C, the story fails because its processes and clients end. That is no error. */
  private void closeAtExit() {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {});
    close();
  }

  private void deleteFolder() {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
