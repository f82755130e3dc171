package conclave.backup.capture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.backup.FakeSource;
import conclave.backup.repository.BackupFile;
import conclave.backup.repository.Encryption;
import conclave.backup.repository.Repository;
import conclave.backup.store.DirectoryStore;
import conclave.backup.store.TestRetries;
import conclave.harness.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The states that {@code follow} outlasts without an operator. */
@Tag("full")
class FollowOutagesTest extends FollowFixture {
  @TempDir Path elsewhere;

  private void unmount() throws IOException {
    Files.move(root, elsewhere.resolve("disk"));
    Files.createDirectory(root);
  }

  private void mount() throws IOException {
    assertThat(root).isEmptyDirectory();
    Files.delete(root);
    Files.move(elsewhere.resolve("disk"), root);
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> paths = Files.list(directory)) {
      return paths.toList();
    }
  }

  private void awaitMore(BackupMetric counter) throws Exception {
    long before = value(counter);
    await(counter, count -> count > before + 2);
  }

  private void spoolAWrite() throws Exception {
    await(BackupMetric.SPOOL_BYTES, bytes -> bytes == 0);
    isStoreAway = true;
    source.write(1);
    await(BackupMetric.SPOOL_BYTES, bytes -> bytes > 0);
  }

  @Test
  void aRestartOnAnEmptyMountPointWaitsForTheDisk() throws Exception {
    follow(source);
    stop();
    unmount();
    start(source.write(2));
    awaitMore(BackupMetric.STORE_ERRORS_TOTAL);
    mount();
    awaitStored(source);
    assertStored("1: 4-6");
  }

  @Test
  void aSpoolThatDoesNotNameItsRepositoryIsBoundByItsFiles() throws Exception {
    follow(source);
    spoolAWrite();
    assertThatThrownBy(this::stop).hasMessageContaining("not uploaded");
    Files.deleteIfExists(spool.resolve("repository"));
    isStoreAway = false;
    unmount();
    start(source);
    awaitMore(BackupMetric.STORE_ERRORS_TOTAL);
    mount();
    awaitStored(source);
    assertStored("1: 4-5");
  }

  @Test
  void anEmptySpoolServesARepositoryAtAnotherLocation() throws Exception {
    follow(source);
    stop();
    repository =
        new Repository(new DirectoryStore(elsewhere), Encryption.NONE, TestRetries.IMMEDIATE);
    follow(source);
    assertStored("1: 4-4");
  }

  @Test
  void aDamagedIndexAtTheStartIsAwaited() throws Exception {
    follow(source);
    stop();
    byte[] index = Files.readAllBytes(root.resolve("index"));
    Files.writeString(root.resolve("index"), "damaged");
    start(source.write(1));
    awaitMore(BackupMetric.STORE_ERRORS_TOTAL);
    Files.write(root.resolve("index"), index);
    awaitStored(source);
    assertStored("1: 4-5");
  }

  @Test
  void aTemporarySpoolWithFilesStaysUntilTheNextRunHasStoredThem() throws Exception {
    spool = null;
    follow(source);
    spoolAWrite();
    assertThatThrownBy(this::stop).hasMessageContaining(temporary.toString());
    assertThat(list(temporary)).hasSize(1);
    isStoreAway = false;

    Repository other =
        new Repository(new DirectoryStore(elsewhere), Encryption.NONE, TestRetries.IMMEDIATE);
    SingleCopy.take(source, other, null, false);
    assertThat(list(temporary)).hasSize(1);

    source.purge();
    follow(source);
    assertStored("1: 4-5");
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void theSpoolOfAKilledProcessIsDeletedAndOtherDirectoriesStay() throws Exception {
    Path killed = Files.createDirectory(temporary.resolve("conclave-backup1234567890123"));
    Path named = Files.createDirectory(temporary.resolve("conclave-backup1"));
    for (Path directory : List.of(killed, named)) {
      Files.createFile(directory.resolve("spool.lock"));
      Files.writeString(directory.resolve("torn.spooled"), "CNBK");
    }
    spool = null;
    follow(source);
    SingleCopy.take(source, repository, null, false);
    assertThat(list(temporary)).hasSize(2).contains(named).doesNotContain(killed);
  }

  @Test
  void aFileThatVanishesFromTheSpoolIsFetchedAgain() throws Exception {
    follow(source);
    spoolAWrite();
    for (Path file : list(spool)) {
      if (file.toString().endsWith(".spooled")) {
        Files.delete(file);
      }
    }
    isStoreAway = false;
    assertStored("1: 4-5");
  }

  @Test
  void theGapsBeforeSingleCopiesAreClosed() throws Exception {
    follow(source);
    awaitStored(source.write(2));
    stop();
    SingleCopy.take(source.write(2), repository, null, false);
    SingleCopy.take(source.write(2), repository, null, false);
    follow(source.write(1));
    assertStored("1: 4-11");
  }

  @Test
  void anotherEnsembleAtTheStartEndsTheBackup() throws Exception {
    follow(source);
    stop();
    start(new FakeSource().write(2, 77));
    assertThatThrownBy(this::awaitEnd).hasMessageContaining("another ensemble");
  }

  @Test
  void serversThatComeUpEmptyAreNotAdoptedAndNothingIsPrunedMeanwhile() throws Exception {
    keep = Duration.ofDays(1);
    // The copies are a day apart, and in the future until the clock has advanced.
    for (int day = 0; day < 5; day++) {
      wallError = Duration.ofDays(day);
      SingleCopy.take(source, repository, null, false, clock);
    }
    wallError = Duration.ZERO;
    follow(source);
    answering = new FakeSource();
    awaitMore(BackupMetric.SOURCE_ERRORS_TOTAL);
    skipped = Duration.ofDays(9);
    awaitMore(BackupMetric.SOURCE_ERRORS_TOTAL);
    assertThat(value(BackupMetric.SOURCE_REFUSED)).isOne();
    assertThat(value(BackupMetric.LAG_SECONDS)).isGreaterThan(3_600);
    assertThat(repository.index().branches()).hasSize(1);
    assertThat(repository.index().copies(1)).hasSizeGreaterThanOrEqualTo(5);

    answering = source.write(1);
    awaitStored(source);
    await("the pruning", () -> repository.index().copies(1).size() < 5);
    assertThat(value(BackupMetric.SOURCE_REFUSED)).isZero();
  }

  @Test
  void anEmptiedBucketGetsANewCopyButNotThatOfEmptyServers() throws Exception {
    isBucket = true;
    follow(source);
    spoolAWrite();
    answering = new FakeSource();
    awaitMore(BackupMetric.STORE_ERRORS_TOTAL);
    Directories.delete(root);
    isStoreAway = false;
    await("an index", () -> Files.exists(root.resolve("index")));
    awaitMore(BackupMetric.SOURCE_ERRORS_TOTAL);
    assertThat(periods()).isEmpty();
    await(BackupMetric.LOSSES_TOTAL, count -> count > 0);

    answering = source;
    assertStored("1: 5-5");
  }

  @Test
  void aDirectoryThatIsEmptyForAWhileGetsNoFile() throws Exception {
    follow(source);
    isStoreAway = true;
    awaitMore(BackupMetric.STORE_ERRORS_TOTAL);
    unmount();
    isStoreAway = false;
    source.write(1);
    awaitMore(BackupMetric.STORE_ERRORS_TOTAL);
    mount();
    awaitStored(source);
    assertStored("1: 4-5");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void readingBackFindsDamageAndLeadsToANewCopy(boolean isCopy) throws Exception {
    follow(source);
    awaitStored(source.write(2));
    BackupFile file = (isCopy ? repository.index().copies(1) : repository.index().logs(1)).get(0);
    byte[] bytes = Files.readAllBytes(root.resolve(file.name()));
    bytes[bytes.length / 2] ^= 1;
    Files.write(root.resolve(file.name()), bytes);
    stop();
    follow(source);
    await("a new copy", () -> repository.index().copies(1).size() == 2);
    assertThat(value(BackupMetric.LOSSES_TOTAL)).isOne();
  }

  @Test
  void readingBackRepeatsAndOnlyItsSuccessResetsTheMetric() throws Exception {
    follow(source);
    skipped = Duration.ofHours(2);
    await(BackupMetric.UNVERIFIED_SECONDS, seconds -> seconds < 3_600);
    answering =
        (afterZxid, receiver) -> {
          throw new IOException("no leader");
        };
    await(BackupMetric.CONNECTED, value -> value == 0);
    Files.writeString(root.resolve(repository.index().copies(1).get(0).name()), "rotten");
    skipped = Duration.ofHours(27);
    await(BackupMetric.LOSSES_TOTAL, count -> count > 0);
    assertThat(value(BackupMetric.UNVERIFIED_SECONDS)).isGreaterThan(86_400);
  }
}
