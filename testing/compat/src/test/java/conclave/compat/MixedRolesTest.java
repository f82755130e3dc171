package conclave.compat;

import conclave.harness.Sweep;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * ZooKeeper's servers in each role beside Conclave's, under pipelined requests and faults. The
 * simulator can't show what ZooKeeper's code assumes of its peers.
 *
 * <p>A seed determines the members, the faults and each client's requests, but not their timing.
 */
@Tag("slow")
@Timeout(value = 1, unit = TimeUnit.DAYS) // A property sets the duration; each wait has a limit.
final class MixedRolesTest extends EnsembleTests {
  private static final System.Logger LOG = System.getLogger(MixedRolesTest.class.getName());
  private static final Duration BUDGET = Duration.ofMinutes(5);

  /** Servers 2 and 3 lead in turn. Server 1 hosts the first observer, and the leader the second. */
  private static final List<String> MIXES = List.of("CAC+AA", "AAC+CA", "AAC+AC");

  @Test
  void everyMemberAnswersBesideZooKeeper39() {
    Sweep.run(BUDGET, seed -> run(seed, 'A'));
  }

  @Test
  void everyMemberAnswersBesideZooKeeper36() {
    Sweep.run(BUDGET, seed -> run(seed, '6'));
  }

  /** Six consecutive seeds cover each mix with and without local sessions. */
  private void run(long seed, char zooKeeper) throws IOException {
    Mix selected = Mix.selected(MIXES.get(Math.floorMod(seed, MIXES.size()))).get(0);
    Mix mix = Mix.of(selected.toString().replace('A', zooKeeper));
    String hasLocalSessions = Boolean.toString(seed % 2 == 0);
    LOG.log(Level.INFO, "Seed " + seed + ": " + mix + ", localSessionsEnabled=" + hasLocalSessions);
    ServerSpec spec =
        Ensemble.spec()
            .with("localSessionsEnabled", hasLocalSessions)
            .with("localSessionsUpgradingEnabled", hasLocalSessions);
    Ensemble ensemble =
        start(mix, ObserverHost.specs(spec, sid -> sid == MixedRolesRun.HOSTED_OBSERVER));
    // The first values of Random are similar for consecutive seeds.
    Random random = new Random(new SplittableRandom(seed).nextLong());
    try (MixedRolesRun run = new MixedRolesRun(ensemble, random)) {
      run.run();
    }
    endEnsembles();
  }
}
