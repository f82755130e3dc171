package conclave.bench;

import conclave.bench.results.Machine;
import conclave.bench.results.Report;
import conclave.bench.results.Results;
import conclave.bench.scenario.Bench;
import conclave.bench.scenario.Settings;
import conclave.bench.servers.Implementation;
import conclave.bench.servers.Launcher;
import conclave.harness.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** One invocation of a command that starts servers: its directory, settings and results. */
final class Run {
  private final PeerOptions peers;
  private final Launcher launcher;
  private final Settings settings;
  private final Path home;
  private final Results results;

  /** Creates the directory, and reports the machine. */
  Run(PeerOptions peers, Launcher launcher, boolean quick) throws IOException {
    this.peers = peers;
    this.launcher = launcher;
    this.settings = peers.adjust(quick ? Settings.quick() : Settings.full());
    this.home = peers.freshHome().toAbsolutePath();
    this.results =
        new Results(peers.json(), Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    Machine machine = Machine.describe(peers.javaHome());
    results.describe(machine, peers.commandLine());
    System.out.println(machine);
  }

  /** Returns the context for one implementation in one round, with an empty directory. */
  Bench bench(Implementation implementation, int round) throws IOException {
    Path directory = Files.createTempDirectory(home, "run-");
    return new Bench(
        implementation, round, launcher, directory, peers.keep(), settings, results, System.err);
  }

  Settings settings() {
    return settings;
  }

  Results results() {
    return results;
  }

  Report report() {
    return new Report(results, System.out);
  }

  /** Deletes the directory unless it is to be kept, and returns the exit code. */
  int finish(boolean complete) throws IOException {
    if (!peers.keep()) {
      Directories.delete(home);
    }
    return complete ? 0 : 1;
  }
}
