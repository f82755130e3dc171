package conclave.backup.capture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.admin.text.Moment;
import conclave.backup.FakeSource;
import conclave.backup.repository.BackupFile;
import conclave.backup.repository.Branch;
import conclave.backup.repository.Head;
import conclave.backup.repository.Index;
import conclave.backup.repository.Label;
import conclave.backup.repository.LocalFile;
import conclave.backup.repository.RepositoryArchive;
import conclave.backup.repository.Verification;
import conclave.harness.Await;
import conclave.state.Lineage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContinuousBackupTest extends FollowFixture {
  @Test
  void aRestartContinuesWithoutANewCopy() throws Exception {
    follow(source);
    awaitStored(source.write(3));
    stop();
    follow(source.write(3));
    assertStored("1: 4-10");
    assertThat(repository.index().copies(1)).hasSize(1);
  }

  @Test
  void aLostCopyIsReplaced() throws Exception {
    follow(source);
    awaitStored(source.write(3));
    stop();
    Files.delete(root.resolve(repository.index().copies(1).get(0).name()));
    follow(source);
    Await.until("a new copy", 120_000, () -> repository.missingForHead(1).isEmpty());
    assertThat(new RepositoryArchive(repository, 0, true).stateAt(new Moment.Latest()).stat("/n7"))
        .isNotNull();
  }

  @Test
  void missedTransactionsLeadToANewCopyAndAGap() throws Exception {
    follow(source);
    awaitStored(source.write(3));
    stop();
    source.write(3).purge();
    follow(source);
    assertStored("1: 4-7", "1: 10-10");
  }

  @Test
  void theGapAfterASingleCopyIsClosed() throws Exception {
    SingleCopy.take(source, repository, null, false);
    follow(source.write(3));
    await(BackupMetric.PERIODS, count -> count == 1);
    assertStored("1: 4-7");
  }

  @Test
  void theSpoolBridgesAnOutageAndARestart() throws Exception {
    follow(source);
    await(BackupMetric.SPOOL_BYTES, bytes -> bytes == 0);
    isStoreAway = true;
    source.write(1);
    await(BackupMetric.SPOOL_BYTES, bytes -> bytes > 0);
    assertThatThrownBy(this::stop).hasMessageContaining("stay in the spool");
    Files.writeString(spool.resolve("torn.spooled"), "CNBK");
    source.purge();
    isStoreAway = false;
    follow(source);
    assertStored("1: 4-5");
  }

  @Test
  void aFullSpoolDisconnectsUntilTheStoreReturns() throws Exception {
    spoolBytes = 1_000;
    follow(source);
    isStoreAway = true;
    source.write(200);
    await(BackupMetric.CONNECTED, value -> value == 0);
    await(BackupMetric.STORE_ERRORS_TOTAL, count -> count > 0);
    source.write(2);
    isStoreAway = false;
    awaitStored(source);
    assertStored("1: 4-206");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2, 9})
  void aSourceWithoutStoredTransactionsBeginsABranch(int ownWrites) throws Exception {
    follow(source);
    awaitStored(source.write(4));
    stop();
    FakeSource fork = source.forkAt(5).write(ownWrites, 77);
    follow(fork);
    assertStored("1: 4-8", "2: " + fork.lastZxid() + "-" + fork.lastZxid());
    assertThat(
            FakeSource.digestOf(
                new RepositoryArchive(repository, 1, true).stateAt(new Moment.Latest())))
        .isEqualTo(source.digestAt(8));
  }

  @Test
  void anotherEnsembleIsRefusedUnlessABranchIsRequested() throws Exception {
    SingleCopy.take(source, repository, null, false);
    Index before = repository.index();
    FakeSource other = new FakeSource().write(4, 77);
    assertThatThrownBy(() -> SingleCopy.take(other, repository, null, false))
        .hasMessageContaining("another ensemble");
    assertThat(repository.index()).isEqualTo(before);

    SingleCopy.take(other, repository, null, true);
    assertThatThrownBy(
            () -> new RepositoryArchive(repository, 0, true).stateAt(new Moment.AtZxid(4)))
        .hasMessageContaining("--branch");
  }

  @Test
  void anIdleSourceCanBeRestoredToALaterTime() throws Exception {
    follow(source);
    long laterMs = System.currentTimeMillis() + 1;
    Await.until(
        "the period grows", 120_000, () -> repository.index().periods().get(0).untilMs() > laterMs);
    assertThat(repository.index().files()).hasSize(1);
  }

  @Test
  void theLagGrowsWhileTransactionsArriveLate() throws Exception {
    Label copy = SingleCopy.take(source, repository, null, false);
    FollowOptions options = new FollowOptions(Duration.ofSeconds(5), null, spool, 1, false);
    Uploader uploader =
        new Uploader(repository, repository.index(), options, clock, new Outage(""), new Losses());
    source.write(2);
    skipped = Duration.ofHours(1);

    try (Spool files = Spool.open(spool, repository)) {
      files.attach(List.of());
      Recorder.resume(source, copy.branch(), false, files, clock, uploader::add);
      uploader.end();
      uploader.run();
    }

    assertThat(repository.index().files()).hasSize(2);
    assertThat(Duration.ofMillis(uploader.lagMs()).toMinutes()).isBetween(59L, 70L);
  }

  @Test
  void theLagDoesNotJumpWhenAnIdleSourceWritesAgain() throws IOException {
    Label copy = SingleCopy.take(source, repository, null, false);
    FollowOptions options = new FollowOptions(Duration.ofSeconds(5), null, spool, 1, false);
    Uploader uploader =
        new Uploader(repository, repository.index(), options, clock, new Outage(""), new Losses());
    skipped = Duration.ofHours(5);
    uploader.completeAt(copy.branch(), clock.wallMs());
    uploader.add(new LocalFile(spool.resolve("waiting"), copy));
    skipped = Duration.ofHours(6);
    uploader.completeAt(copy.branch(), clock.wallMs());
    assertThat(Duration.ofMillis(uploader.lagMs()).toHours()).isOne();
  }

  @Test
  void theRetentionLeadsToNewCopiesAndDeletesOldFiles() throws Exception {
    keep = Duration.ofMillis(100);
    follow(source);
    await(
        "the first copy expires",
        () -> {
          source.write(1);
          return repository.index().periods().get(0).firstZxid() > 4;
        });
    stop();
    assertThat(Verification.of(repository).problems()).isEmpty();
  }

  @Test
  void aCopyIsDueWhenTheLogHasOutgrownTheLastOne() {
    long hourMs = Duration.ofHours(1).toMillis();
    assertThat(Upkeep.isCopyDue(sizes(100, 99), 1, null, hourMs)).isFalse();
    assertThat(Upkeep.isCopyDue(sizes(100, 101), 1, null, hourMs)).isTrue();
    assertThat(Upkeep.isCopyDue(sizes(100, 101), 1, null, 1_000)).isFalse();
    assertThat(Upkeep.isCopyDue(sizes(1, 2), 1, null, hourMs)).isFalse();
    assertThat(Upkeep.isCopyDue(sizes(1, 2), 1, null, 25 * hourMs)).isTrue();
  }

  private static Index sizes(long copyMiB, long logMiB) {
    return new Index(
        1,
        List.of(new Branch(1, 0, 0, 0, new Head(Lineage.NONE.at(9), 0, 0, 0, List.of()))),
        List.of(
            new BackupFile(1, 1, BackupFile.COPY, 4, 4, 0, 0, copyMiB << 20, 0),
            new BackupFile(1, 2, BackupFile.RECEIVED_LOG, 4, 9, 0, 0, logMiB << 20, 0)));
  }

  @Test
  void theManualListsEveryMetric() throws IOException {
    String page = Files.readString(Path.of("../../docs/reference/other-metrics.md"));
    assertThat(BackupMetric.values())
        .allSatisfy(metric ->
            assertThat(page).contains("| `" + metric.key() + "` | " + metric.help() + " |"));
  }
}
