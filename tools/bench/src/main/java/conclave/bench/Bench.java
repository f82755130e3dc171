package conclave.bench;

import conclave.harness.Directories;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;

/** The context of a scenario: one implementation, one round, empty directories, and the results. */
final class Bench {
  /** The data of every znode in every scenario. */
  static final int DATA_BYTES = 100;

  private final Implementation implementation;
  private final int round;
  private final Launcher launcher;
  private final Path workDirectory;
  private final boolean keep;
  private final Settings settings;
  private final Results results;
  private final PrintStream progress;

  /** A step that may fail without ending the whole run. */
  interface Step {
    void run() throws IOException, InterruptedException;
  }

  /**
   * @param workDirectory only for this implementation and round
   * @param keep whether to keep the files
   */
  Bench(
      Implementation implementation,
      int round,
      Launcher launcher,
      Path workDirectory,
      boolean keep,
      Settings settings,
      Results results,
      PrintStream progress) {
    this.implementation = implementation;
    this.round = round;
    this.launcher = launcher;
    this.workDirectory = workDirectory;
    this.keep = keep;
    this.settings = settings;
    this.results = results;
    this.progress = progress;
  }

  Settings settings() {
    return settings;
  }

  /** Runs a step; returns false after a failure, which is reported. */
  boolean attempt(Step step) throws InterruptedException {
    try {
      step.run();
      return true;
    } catch (IOException | IllegalStateException e) {
      note("FAILED: %s", e);
      return false;
    }
  }

  /** Deletes the data directories and logs, unless they are to be kept. */
  void tidy() throws InterruptedException {
    if (!keep) {
      attempt(() -> Directories.delete(workDirectory));
    }
  }

  static byte[] data() {
    byte[] data = new byte[DATA_BYTES];
    Arrays.fill(data, (byte) 'x');
    return data;
  }

  Implementation implementation() {
    return implementation;
  }

  Path freshDirectory() throws IOException {
    return Files.createTempDirectory(
        workDirectory, implementation.title().toLowerCase(Locale.ROOT) + "-");
  }

  /** Starts a server on an empty directory and waits for its first read. */
  ServerProcess startFresh() throws IOException {
    ServerProcess server = start(freshDirectory());
    awaitFirstRead(server, "/");
    return server;
  }

  /**
   * Starts a single server or an ensemble on empty directories, and waits until it serves clients.
   */
  Servers startFresh(Size size) throws IOException {
    return switch (size) {
      case ONE -> startFresh();
      case THREE -> startEnsemble(3);
    };
  }

  /** Starts members on empty directories and waits until all serve clients. */
  EnsembleProcesses startEnsemble(int members) throws IOException {
    return EnsembleProcesses.start(launcher, implementation, freshDirectory(), members);
  }

  /** Starts servers of etcd's API on empty directories, and waits until all are healthy. */
  EtcdServers startForEtcdClients(Size size) throws IOException {
    return EtcdServers.start(launcher, implementation, freshDirectory(), size.servers());
  }

  /** Starts a Conclave server, whatever this implementation is, and waits for its first read. */
  ServerProcess startConclave() throws IOException {
    ServerProcess server = launcher.start(Implementation.CONCLAVE, workDirectory);
    awaitFirstRead(server, "/");
    return server;
  }

  /** Starts a server process without waiting for it. */
  ServerProcess start(Path directory) throws IOException {
    return launcher.start(implementation, directory);
  }

  /**
   * The milliseconds from the start of the process to its first read. Stops a server that doesn't
   * answer.
   */
  double awaitFirstRead(ServerProcess server, String path) throws IOException {
    try {
      return FirstRead.await(server, path) / 1e6;
    } catch (IOException e) {
      String tail = server.logTail();
      server.close();
      throw new IOException(e.getMessage() + "\n" + tail, e);
    }
  }

  void record(Quantity metric, double value) {
    results.add(new Sample(implementation, metric, round, value));
    note("%s %s", metric.title(), metric.unit().show(value));
  }

  void note(String format, Object... arguments) {
    progress.printf(
        Locale.ROOT,
        "  round %d  %-8s  %s%n",
        round,
        implementation.title(),
        String.format(Locale.ROOT, format, arguments));
  }
}
