package conclave.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.LoggedTxn;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateMachine;
import conclave.storage.Compression;
import conclave.storage.StorageOptions;
import conclave.storage.Workload;
import conclave.storage.replay.Recovered;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.Faults.Fault;
import conclave.storage.simulated.PowerCut;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

/**
 * Cuts the power, or reports an error, at every operation that changes the disk. The server then
 * starts without help and has everything that it had acknowledged or served.
 */
class PowerCutTest {
  private static final StorageOptions OPTIONS = options(true);

  private static StorageOptions options(boolean forceSync) {
    return new StorageOptions(
        Path.of("/data"),
        Path.of("/logs"),
        true,
        true,
        false,
        forceSync,
        4096,
        1 << 20,
        Compression.NONE,
        true,
        true);
  }

  /** Consecutive runs of a server on one disk, with what it has acknowledged. */
  private static final class Lives {
    /** The last transaction that was acknowledged or served. */
    long promised;

    /** The last transaction that was ever appended. */
    long appended;

    /** The last action, for the message of a failed test. */
    String doing = "";

    /** The tree's digest after each transaction. */
    final Map<Long, Long> digests =
        new HashMap<>(Map.of(0L, new StateMachine(Workload.CONFIG).digest()));

    void run(SimulatedDisk disk, long seed, int steps) throws IOException {
      Random random = new Random(seed);
      Workload workload = new Workload(seed);
      doing = "opening";
      try (Storage storage = Storage.open(OPTIONS, disk)) {
        doing = "recovering";
        Recovered recovered = storage.recover(Workload.CONFIG, Notices.NONE);
        check(recovered);
        promised = recovered.lastZxid();
        appended = promised;
        for (int step = 0; step < steps; step++) {
          work(storage, recovered.state(), workload, random);
        }
        doing = "closing";
      }
    }

    private void check(Recovered recovered) {
      long last = recovered.lastZxid();
      assertThat(last).isBetween(promised, appended);
      assertThat(recovered.state().lastAppliedZxid()).isEqualTo(last);
      assertThat(recovered.state().digest()).isEqualTo(digests.get(last));
      assertThat(recovered.state().digestMismatches()).isZero();
    }

    private void work(Storage storage, StateMachine state, Workload workload, Random random)
        throws IOException {
      List<LoggedTxn> batch = new ArrayList<>();
      for (int i = random.nextInt(6); i >= 0; i--) {
        LoggedTxn txn = workload.next(state, appended + 1);
        long before = digests.get(appended);
        appended++;
        digests.put(appended, txn.digest() == null ? before : txn.digest().treeDigest());
        doing = "appending " + appended;
        storage.log().append(txn);
        batch.add(txn);
      }
      doing = "syncing " + appended;
      assertThat(storage.log().sync()).isEqualTo(appended);
      promised = appended;
      batch.forEach(txn -> state.apply(txn, EventSink.NONE));
      if (random.nextInt(4) == 0) {
        doing = "rolling after " + appended;
        storage.log().roll();
      }
      if (random.nextInt(5) == 0) {
        doing = "snapshot at " + appended;
        storage.snapshots().write(state.beginSnapshot(), new ReentrantLock());
        doing = "purging at " + appended;
        storage.snapshots().purge(3);
      }
    }
  }

  private static int callsOf(long seed, int steps) throws IOException {
    SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
    new Lives().run(disk, seed, steps);
    return disk.calls();
  }

  @Test
  void acknowledgedWritesSurviveAPowerCutAtEveryCall() throws IOException {
    int calls = callsOf(1, 14);
    assertThat(calls).isGreaterThan(60);
    for (int at = 1; at <= calls; at++) {
      for (Fault kind : new Fault[] {Fault.POWER_CUT_BEFORE, Fault.POWER_CUT_AFTER}) {
        for (int seed = 0; seed < 3; seed++) {
          livesWithPowerCuts(Faults.at(kind, at), 1, seed);
        }
      }
    }
  }

  /** Long runs on the same disk, interrupted at random operations, including during recovery. */
  @Test
  void acknowledgedWritesSurviveRepeatedPowerCuts() throws IOException {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      livesWithPowerCuts(Faults.at(Fault.POWER_CUT_BEFORE, 1 + random.nextInt(120)), seed, seed);
    }
  }

  @Test
  void serverStartsAfterAPowerCutWithoutForceSync() {
    for (int seed = 0; seed < 50; seed++) {
      SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
      writeTwoLogs(disk, options(false));
      takeOverAndCut(disk, seed);
    }
  }

  /** ZooKeeper syncs its log, but by default not its snapshots. */
  @Test
  void acknowledgedWritesSurviveUnsyncedSnapshots() throws IOException {
    SimulatedDisk made = new SimulatedDisk(Faults.NONE);
    writeTwoLogs(made, OPTIONS);
    for (int seed = 0; seed < 50; seed++) {
      SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
      for (Map.Entry<Path, byte[]> file : made.files().entrySet()) {
        String name = file.getKey().getFileName().toString();
        if (name.startsWith("log.")) {
          disk.put(file.getKey(), file.getValue());
        } else if (name.startsWith("snapshot.")) {
          disk.createDirectories(file.getKey().getParent());
          disk.create(file.getKey()).write(ByteBuffer.wrap(file.getValue()), 0);
        }
      }
      takeOverAndCut(disk, seed);
    }
  }

  /** Writes transactions 1 to 20 and the first snapshot. */
  private static void writeTwoLogs(SimulatedDisk disk, StorageOptions options) {
    Storage storage = Storage.open(options, disk);
    StateMachine state = storage.recover(Workload.CONFIG, Notices.NONE).state();
    for (long zxid = 1; zxid <= 20; zxid++) {
      LoggedTxn txn = Workload.create(state, zxid, 100);
      storage.log().append(txn);
      state.apply(txn, EventSink.NONE);
      if (zxid == 10) {
        storage.log().roll();
      }
    }
    storage.log().sync();
  }

  /** Only the process ends. The next one serves the recovered state before the power goes out. */
  private static void takeOverAndCut(SimulatedDisk left, long seed) {
    SimulatedDisk disk = left.afterKill(Faults.NONE);
    Storage next = Storage.open(OPTIONS, disk);
    Recovered found = next.recover(Workload.CONFIG, Notices.NONE);
    assertThat(found.lastZxid()).isEqualTo(20);
    next.log().append(Workload.create(found.state(), 21, 100));
    next.log().sync();
    SimulatedDisk cut = disk.afterPowerCut(new Random(seed), Faults.NONE);
    try (Storage last = Storage.open(OPTIONS, cut)) {
      assertThat(last.recover(Workload.CONFIG, Notices.NONE).lastZxid()).isEqualTo(21);
    }
  }

  private static void livesWithPowerCuts(Faults first, long workSeed, long seed)
      throws IOException {
    Random random = new Random(seed);
    Lives life = new Lives();
    SimulatedDisk disk = new SimulatedDisk(first);
    String context = "plan=" + first + " workSeed=" + workSeed + " seed=" + seed;
    for (int lives = 0; lives < 4; lives++) {
      try {
        life.run(disk, workSeed + lives, 14);
      } catch (PowerCut cut) {
        // Expected: the simulated interruption.
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError(context + " lives=" + lives + " doing=" + life.doing, e);
      }
      context += ", life " + lives + " ended " + life.doing;
      Fault kind = random.nextBoolean() ? Fault.POWER_CUT_BEFORE : Fault.POWER_CUT_AFTER;
      Faults next = Faults.at(kind, 1 + random.nextInt(60));
      // Sometimes only the process ends, and the power goes out later.
      disk =
          random.nextInt(4) == 0
              ? disk.afterKill(next)
              : disk.afterPowerCut(new Random(random.nextLong()), next);
    }
    try {
      life.run(disk.afterPowerCut(new Random(seed), Faults.NONE), workSeed, 0);
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError(context + " last start", e);
    }
  }
}
