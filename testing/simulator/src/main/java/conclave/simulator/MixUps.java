package conclave.simulator;

import conclave.protocol.QuorumFeatures;
import conclave.simulator.Fault.CrashKind;
import conclave.storage.simulated.SimulatedDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Lets a {@link Fault.MixUp} happen, among the other faults and the clients. For the ensemble, the
 * strangers must be the same as members that are down, so all {@link Invariants} continue to apply.
 */
final class MixUps {
  private static final long MAX_DOWN_MS = 5_000;

  private final Ensemble ensemble;
  private final List<Member> members;
  private boolean isOver;

  MixUps(Ensemble ensemble) {
    this.ensemble = ensemble;
    this.members = ensemble.members();
  }

  /** Draws one member, or sometimes two. */
  static int drawMask(SplittableRandom random, Options options) {
    int mask = 1 << random.nextInt(options.members());
    return random.nextInt(3) == 0 ? mask | 1 << random.nextInt(options.members()) : mask;
  }

  static boolean isIn(int mask, Member member) {
    return (mask >> member.index() & 1) != 0;
  }

  void inject(Fault.MixUp fault) {
    Member source = members.get(Math.floorMod(fault.twinSeed(), members.size()));
    if (fault.copiedMsBefore() == 0) {
      mixUp(fault, Map.of(), 0);
    } else if (source.isUp() && source.isChecked() && source.state().isComplete) {
      Map<Path, byte[]> files = source.disk().files();
      long lastZxid = source.log().last();
      ensemble
          .scheduler()
          .after(fault.copiedMsBefore() * Scheduler.MS, () -> mixUp(fault, files, lastZxid));
    }
  }

  private void mixUp(Fault.MixUp fault, Map<Path, byte[]> files, long copiedZxid) {
    Quorums quorums = ensemble.invariants().quorums();
    if (isOver
        || isActive()
        || !quorums.isQuorum(
            member -> !isIn(fault.mask(), member) && knowsCommitAfter(member, copiedZxid))) {
      return;
    }
    List<SimulatedDisk> disks = Twin.run(fault.twinSeed(), ensemble, QuorumFeatures.ALL, files);
    for (Member member : members) {
      // A power cut must not take what the members know.
      member.disk().writeBack();
      long downMs = 1 + member.random().nextLong(MAX_DOWN_MS);
      if (isIn(fault.mask(), member)) {
        ensemble.scheduler().log(() -> "server " + member.sid() + " gets the twin's disk");
        disks.get(member.index()).writeBack();
        member.mount(disks.get(member.index()), downMs);
        ensemble.mixUps().protect(member);
      } else if (fault.isColdStart()) {
        member.crash(CrashKind.KILL, downMs);
      }
    }
    ensemble.scheduler().after(fault.forMs() * Scheduler.MS, this::unmountAll);
  }

  private static boolean knowsCommitAfter(Member member, long zxid) {
    SimulatedHost host = member.host();
    return host != null
        && member.state().isComplete
        && (host.isServing() || host.isLeading())
        && host.commitMark().committedZxid() > zxid;
  }

  boolean isActive() {
    return members.stream().anyMatch(Member::isStranger);
  }

  private void unmountAll() {
    for (Member member : members) {
      if (member.isStranger() && !isOver) {
        ensemble.scheduler().log(() -> "server " + member.sid() + " gets its own disk back");
        ensemble.mixUps().release(member);
        member.unmount(1 + member.random().nextLong(MAX_DOWN_MS));
      }
    }
  }

  void end() {
    unmountAll();
    isOver = true;
  }
}
