package conclave.simulator;

import conclave.simulator.Fault.CrashKind;
import conclave.simulator.Randoms.Purpose;
import conclave.storage.simulated.SimulatedDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Another ensemble of the same size, which runs for a while and leaves its disks. */
final class Twin {
  /** The last znode that the twin has created. */
  static final String MARKER = "/written-by-the-twin";

  private Twin() {}

  /**
   * Returns the disks by the members' indexes. Each has {@link #MARKER}.
   *
   * @param features of all its members
   * @param files that all its members start with; empty for a new ensemble
   */
  static List<SimulatedDisk> run(
      long seed, Ensemble original, int features, Map<Path, byte[]> files) {
    Options options =
        original
            .options()
            .withLoad(0, 1, 1)
            .with(copy -> {
              copy.keyClients = 0;
              copy.observersLog = true;
              copy.subnet = 1;
            });
    Simulation twin = new Simulation(seed, options, original.mutation(), null);
    for (Member member : twin.members()) {
      member.uncheck();
      member.quorumFeatures(features);
      member.copyFrom(files);
    }
    twin.begin();
    // Fewer, as many or more epochs and transactions than the original has.
    SplittableRandom random = new Randoms(seed).of(Purpose.MIX_UPS, 1);
    for (int terms = random.nextInt(1 << random.nextInt(5)); terms >= 0; terms--) {
      twin.members().forEach(member -> member.crash(CrashKind.KILL, 10));
      for (int writes = random.nextInt(1 << random.nextInt(7)); writes >= 0; writes--) {
        twin.create("/twin-" + terms + "-" + writes);
      }
    }
    twin.create(MARKER);
    twin.scheduler().advance(Scheduler.SECOND);
    twin.members().forEach(member -> member.crash(CrashKind.KILL, 10));
    return twin.members().stream().map(Member::disk).toList();
  }
}
