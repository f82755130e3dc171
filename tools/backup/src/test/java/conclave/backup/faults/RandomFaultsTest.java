package conclave.backup.faults;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.text.Moment;
import conclave.backup.FakeSource;
import conclave.backup.FaultyStore;
import conclave.backup.capture.BackupMetric;
import conclave.backup.capture.SingleCopy;
import conclave.backup.repository.BackupFile;
import conclave.backup.repository.Encryption;
import conclave.backup.repository.Index;
import conclave.backup.repository.Pruning;
import conclave.backup.repository.Reindexing;
import conclave.backup.repository.Repository;
import conclave.backup.repository.RepositoryArchive;
import conclave.backup.repository.Verification;
import conclave.backup.restore.RepositorySource;
import conclave.backup.store.DirectoryStore;
import conclave.backup.store.TestRetries;
import conclave.harness.Sweep;
import conclave.history.HistoryException;
import conclave.state.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Weeks of {@code follow}, {@code create}, {@code prune}, {@code reindex} and {@code restore} with
 * a failing store, jumping clocks and kills. A seed fixes the events, but not the order of threads.
 */
class RandomFaultsTest {
  private static final Duration KEEP = Duration.ofDays(3);
  private static final int STEPS = 80;
  private static final double FAULT_PROBABILITY = 0.03;

  private enum Event {
    NOTHING,
    JUMP,
    OUTAGE,
    FULL,
    UNREADABLE,
    DAMAGE,
    KILL,
    CREATE,
    PRUNE,
    PRUNE_AFTER_JUMP,
    RESTART_AFTER_JUMP,
    REINDEX,
    LOST_INDEX
  }

  /** When a transaction happened, and whether the leader gave it that time. */
  private record Write(long trueMs, boolean hasRightTime) {}

  @TempDir Path root;
  @TempDir Path spools;
  private final FakeSource source = new FakeSource();
  private final Clocks clocks = new Clocks();
  private final List<Write> writes = new ArrayList<>();
  private final List<Event> events = new ArrayList<>();
  private Random random;
  private FaultyStore store;
  private Repository observed;
  private Promises promises;
  private FollowProcess follow;
  private Path spool;
  private int exactRestores;

  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void restoresAreExactAndTheRetentionHolds(long seed) throws Exception {
    try {
      run(seed);
    } catch (Exception | AssertionError e) {
      throw new AssertionError("seed " + seed + ", after " + events + ": " + e.getMessage(), e);
    }
  }

  /** Each seed needs a new instance, because the fields have its state. */
  @Tag("slow")
  @Test
  void theSameHoldsForNewSeeds() {
    Sweep.run(
        Duration.ofMinutes(3),
        seed -> {
          RandomFaultsTest fresh = new RandomFaultsTest();
          fresh.root = Files.createTempDirectory(root, "store");
          fresh.spools = spools;
          try {
            fresh.restoresAreExactAndTheRetentionHolds(seed);
          } finally {
            fresh.killFollow();
          }
        });
  }

  @AfterEach
  void killFollow() throws Exception {
    if (follow != null) {
      spool = newDirectory();
      follow.kill(spool);
      follow = null;
    }
  }

  private void run(long seed) throws Exception {
    random = new Random(seed);
    store = new FaultyStore(root);
    observed = new Repository(new DirectoryStore(root), Encryption.NONE, TestRetries.IMMEDIATE);
    promises = new Promises(observed, source);
    spool = newDirectory();
    write(4);
    awaitCatchUp();
    for (int step = 0; step < STEPS; step++) {
      store.heal();
      store.randomly(random.nextLong(), FAULT_PROBABILITY);
      if (random.nextInt(4) > 0) {
        awaitCatchUp();
      }
      events.add(Event.values()[random.nextInt(Event.values().length)]);
      play(events.get(step));
      passTime();
      restore();
      promises.checkIndex(oldestKeptZxid());
    }
    checkRecovery();
  }

  private void play(Event event) throws Exception {
    switch (event) {
      case NOTHING -> {}
      case JUMP -> clocks.any(random).jump(random);
      case OUTAGE -> checkLagDuringOutage();
      case FULL -> {
        store.fill();
        play(random.nextBoolean() ? Event.PRUNE : Event.CREATE);
      }
      case UNREADABLE -> {
        int third = random.nextInt(3);
        store.unreadable(name -> Math.floorMod(name.hashCode(), 3) == third);
        play(random.nextBoolean() ? Event.PRUNE : Event.REINDEX);
      }
      case DAMAGE -> damageAFile();
      case KILL -> killAtAnyTime();
      case CREATE ->
          attempt(repository ->
              SingleCopy.take(
                  new Mortal().connect(source, clocks.operator),
                  repository,
                  newDirectory(),
                  false,
                  clocks.operator));
      case PRUNE -> attempt(this::prune);
      case PRUNE_AFTER_JUMP -> {
        clocks.operator.jump(random);
        attempt(this::prune);
      }
      case RESTART_AFTER_JUMP -> {
        clocks.follow.jump(random);
        killFollow();
        awaitCatchUp();
      }
      case REINDEX -> {
        killFollow();
        attempt(repository -> Reindexing.run(repository, problem -> {}));
      }
      case LOST_INDEX -> {
        killFollow();
        Files.delete(root.resolve("index"));
        Reindexing.run(observed, problem -> {});
      }
    }
  }

  private Path newDirectory() throws IOException {
    return Files.createTempDirectory(spools, "spool");
  }

  private void write(int count) {
    for (int i = 0; i < count; i++) {
      writes.add(new Write(clocks.trueMs(), clocks.leader.isRight()));
      source.write(1, clocks.leader.wallMs());
    }
  }

  private Duration passTime() {
    Duration time = Duration.ofHours(1 + random.nextInt(24));
    clocks.step(time);
    write(1 + random.nextInt(3));
    return time;
  }

  /** Returns the zxid of the state at the beginning of the retention. */
  private int oldestKeptZxid() {
    long cutoffMs = clocks.trueMs() - KEEP.toMillis();
    return (int) writes.stream().filter(write -> write.trueMs() <= cutoffMs).count();
  }

  private void awaitCatchUp() throws Exception {
    if (follow == null) {
      follow = new FollowProcess(source, store, spool, KEEP, clocks.follow);
    }
    follow.await(
        "follow has caught up",
        () ->
            follow.value(BackupMetric.CONNECTED) == 1
                && follow.value(BackupMetric.STORED_ZXID) == source.lastZxid());
  }

  private void checkLagDuringOutage() throws Exception {
    awaitCatchUp();
    long errors = follow.value(BackupMetric.STORE_ERRORS_TOTAL);
    store.away(true);
    write(1);
    follow.await("a failed upload", () -> follow.value(BackupMetric.STORE_ERRORS_TOTAL) > errors);
    if (random.nextBoolean()) {
      clocks.any(random).jump(random);
    }
    long seconds = passTime().toSeconds();
    assertThat(follow.value(BackupMetric.LAG_SECONDS))
        .as("lag")
        .isGreaterThanOrEqualTo(seconds - 1);
  }

  /** Meanwhile the spool may be lost, and the source may purge its log. */
  private void killAtAnyTime() throws Exception {
    write(1);
    killFollow();
    promises.checkIndex(oldestKeptZxid());
    promises.checkFiles();
    if (random.nextInt(3) == 0) {
      spool = newDirectory();
    }
    if (random.nextInt(3) == 0) {
      passTime();
      source.purge();
    }
  }

  /** The file precedes a copy, so that the damage ends there. */
  private void damageAFile() throws IOException {
    Index index = observed.index();
    BackupFile file = index.files().get((int) (random.nextDouble() * index.files().size()));
    for (BackupFile copy : index.copies(1)) {
      if (copy.lastZxid() > file.lastZxid()) {
        promises.excuse(file.afterZxid(), copy.lastZxid());
        try {
          Files.write(root.resolve(file.name()), new byte[9], StandardOpenOption.WRITE);
        } catch (NoSuchFileException deleted) {
          // follow has merged or pruned it.
        }
        return;
      }
    }
  }

  private interface Command {
    void run(Repository repository) throws IOException;
  }

  /** Runs a command, and kills every third one. */
  private void attempt(Command command) {
    long calls = random.nextInt(3) == 0 ? random.nextInt(12) : Long.MAX_VALUE;
    try {
      command.run(new Mortal().killAfter(calls).open(store));
    } catch (IOException failed) {
      // A command may fail. The promises show whether it has done harm.
    }
  }

  private void prune(Repository repository) throws IOException {
    long nowMs = clocks.operator.wallMs();
    Pruning.execute(repository, Pruning.plan(repository, nowMs - KEEP.toMillis(), nowMs));
  }

  /** Restores the latest state, and a recent one by its zxid and by a time. */
  private void restore() throws IOException {
    int zxid = Math.max(1, writes.size() - 1 - random.nextInt(12));
    assertExactOrRefused(new Mortal().open(store), new Moment.Latest(), 0);
    assertExactOrRefused(new Mortal().open(store), new Moment.AtZxid(zxid), zxid);
    Write last = writes.get(zxid - 1);
    Write next = writes.get(zxid);
    // Without right transactions on both sides, only one clock knows the time, and it may be wrong.
    // That holds for a gap, and for the end of an outdated index.
    if (last.hasRightTime()
        && next.hasRightTime()
        && next.trueMs() - last.trueMs() >= Duration.ofHours(1).toMillis()
        && zxid >= oldestKeptZxid()
        && observed.index().periods().stream()
            .anyMatch(period -> period.firstZxid() <= zxid && zxid < period.lastZxid())) {
      Instant between = Instant.ofEpochMilli((last.trueMs() + next.trueMs()) / 2);
      assertExactOrRefused(observed, new Moment.AtTime(between.atZone(ZoneOffset.UTC)), zxid);
    }
  }

  /**
   * @param zxid 0 for any
   */
  private void assertExactOrRefused(Repository repository, Moment moment, long zxid) {
    try {
      StateMachine state =
          new RepositorySource(new RepositoryArchive(repository, 0, true)).load(moment).state();
      assertThat(FakeSource.digestOf(state))
          .as("%s, expected at zxid %d, restored at %d", moment, zxid, state.lastAppliedZxid())
          .isEqualTo(source.digestAt(zxid == 0 ? state.lastAppliedZxid() : zxid));
      exactRestores++;
    } catch (HistoryException refused) {
      assertThat(refused.kind())
          .isIn(HistoryException.Kind.REFUSED, HistoryException.Kind.UNAVAILABLE);
    }
  }

  private void checkRecovery() throws Exception {
    store.heal();
    clocks.correct();
    passTime();
    awaitCatchUp();
    follow.await("a small lag", () -> follow.value(BackupMetric.LAG_SECONDS) < 60);
    follow.await("a restorable end", () -> observed.index().isRestorableToItsEnd(1));
    killFollow();
    promises.checkIndex(oldestKeptZxid());
    promises.checkFiles();
    assertThat(exactRestores).isGreaterThan(STEPS);
    assertThat(observed.index().periods().get(0).firstZxid()).as("pruned").isGreaterThan(4);
    Reindexing.run(observed, problem -> {});
    assertThat(Verification.of(observed).problems()).isEmpty();
  }
}
